/** `sexton permissions`: prints the policy that the nodes need in their bucket. */
import type { Command } from 'commander';
import type { CliIo } from '../io.js';

interface PermissionsFlags {
  readonly objectStore?: string;
  readonly backupTo?: string;
  readonly versioning: boolean;
  readonly metadataOnly: boolean;
  readonly repair: boolean;
  readonly kmsKey?: readonly string[];
}

const HELP = `
It sends no request. Attach the policy to the identity of the nodes, and check it with 'sexton doctor --object-store URL'.

Examples:
  sexton permissions --object-store s3://logs
  sexton permissions --object-store s3://logs --backup-to s3://logs-backup/sexton --metadata-only`;

export function addPermissions(program: Command, io: CliIo): void {
  program
    .command('permissions')
    .description('print the IAM policy that the nodes need in an S3 bucket')
    .option('--object-store <url>', 'the bucket, as --object-store of the nodes names it')
    .option('--backup-to <location>', 'also allow backups, as --backup-to of the nodes names their place')
    .option('--no-versioning', 'the bucket never had versions: do not allow deleting them')
    .option('--metadata-only', 'do not allow reading log data; deletes then have no condition', false)
    .option('--repair', 'also allow the object that the repair of a stream writes', false)
    .option('--kms-key <arn...>', 'also allow the KMS keys that encrypt the objects')
    .addHelpText('after', HELP)
    .action(
      async ({ objectStore, backupTo, versioning, metadataOnly, repair, kmsKey = [] }: PermissionsFlags) => {
        const { accessPolicy } = await import('../../objectstore/access-policy.js');
        const setup = {
          objectStore,
          backupTo,
          versioning,
          isMetadataOnly: metadataOnly,
          allowsRepair: repair,
          kmsKeys: kmsKey,
        };
        io.stdout(`${accessPolicy(setup, io.env)}\n`);
      },
    );
}
