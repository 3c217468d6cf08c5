/** `sexton permissions`: prints the policy that the nodes need in their bucket. */
import { localCommand } from '../command.js';
import { flag, switchFlag } from '../flags/flag.js';

const HELP = `
It sends no request. Attach the policy to the identity of the nodes, and check it with 'sexton doctor --object-store URL'.

Examples:
  sexton permissions --object-store s3://logs
  sexton permissions --object-store s3://logs --read-only
  sexton permissions --object-store s3://logs --backup-to s3://logs-backup/sexton --metadata-only`;

export const permissionsCommand = localCommand({
  name: 'permissions',
  description: "print the IAM policy that the nodes or 'inspect' need in an S3 bucket",
  effect: 'reads',
  flags: [
    flag('--object-store <url>', 'URL of the bucket; use the same value as for --object-store of the nodes'),
    flag(
      '--backup-to <location>',
      'also allow backups to this location; use the same value as on the nodes',
      {
        conflicts: 'readOnly',
      },
    ),
    flag('--no-versioning', 'the bucket never had versions: do not allow deleting them'),
    switchFlag(
      '--metadata-only',
      'do not allow reading log data; Sexton then cannot use conditional deletes',
    ),
    switchFlag('--repair', "also allow the writes that 'sexton check --repair' needs"),
    flag('--read-only', "the policy for 'sexton inspect' instead: it lists, and reads only metadata", {
      default: false,
      conflicts: 'repair',
    }),
    flag('--kms-key <arn...>', 'also allow the KMS keys that encrypt the objects'),
  ],
  help: HELP,
  run: async (
    io,
    { objectStore, backupTo, versioning = true, metadataOnly, repair, readOnly, kmsKey = [] },
  ) => {
    const { accessPolicy } = await import('../../service/objectstore/access-policy.js');
    const setup = {
      objectStore,
      backupTo,
      versioning,
      isMetadataOnly: metadataOnly,
      allowsRepair: repair,
      kmsKeys: kmsKey,
      isReadOnly: readOnly,
    };
    io.stdout(`${accessPolicy(setup, io.env)}\n`);
  },
});
