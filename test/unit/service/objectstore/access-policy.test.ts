/** The printed policy. `test/system/policy/main.ts` shows on a real server that it is enough. */
import { expect, it } from 'vitest';
import { accessPolicy, type AccessSetup } from '../../../../src/service/objectstore/access-policy.js';

const USUAL: AccessSetup = {
  objectStore: 's3://logs',
  backupTo: undefined,
  versioning: true,
  isMetadataOnly: false,
  allowsRepair: false,
  kmsKeys: [],
};
const KMS_KEY = 'arn:aws:kms:eu-west-1:111122223333:key/1234';

function resourcesOf(action: string, setup: Partial<AccessSetup>): string[] {
  const { Statement } = JSON.parse(accessPolicy({ ...USUAL, ...setup }, {})) as {
    Statement: { Action: string[]; Resource: string[] }[];
  };
  return Statement.flatMap(({ Action, Resource }) => (Action.includes(action) ? Resource : []));
}

it("with --metadata-only, allows reading Sexton's own objects, except those of the probe", () => {
  const own = resourcesOf('s3:GetObject', { isMetadataOnly: true }).filter((each) =>
    each.includes('/.sexton'),
  );
  expect(own).toEqual(
    ['owner.json', 'acknowledged/*', 'scan/*', 'backups/*'].map((key) => `arn:aws:s3:::logs/.sexton/${key}`),
  );
});

const WRITTEN = ['arn:aws:s3:::logs/.sexton/*', 'arn:aws:s3:::logs/*/.stream/.stream.json'];

it.each<[string, Partial<AccessSetup>, string[]]>([
  ['s3:PutObject', { backupTo: '/var/backups' }, WRITTEN],
  ['s3:PutObject', { backupTo: 's3://safe/a?region=r' }, [...WRITTEN, 'arn:aws:s3:::safe/a/*']],
  ['s3:PutObject', { allowsRepair: true }, [...WRITTEN, 'arn:aws:s3:::logs/*/date=*/sexton-repair.txt']],
  ['s3:ListBucket', { backupTo: 's3://safe' }, ['arn:aws:s3:::logs', 'arn:aws:s3:::safe']],
  ['s3:GetObject', { objectStore: 's3://logs?region=cn-north-1' }, ['arn:aws-cn:s3:::logs/*']],
  ['s3:GetObject', { objectStore: 's3://logs?region=eusc-de-east-1' }, ['arn:aws-eusc:s3:::logs/*']],
  ['s3:DeleteObjectVersion', { versioning: false }, []],
  ['kms:Decrypt', { kmsKeys: [KMS_KEY] }, [KMS_KEY]],
  ['kms:Decrypt', { backupTo: `s3://safe?sse=aws:kms&sse-kms-key-id=${KMS_KEY}` }, [KMS_KEY]],
])('allows %s with %j for %j', (action, setup, resources) => {
  expect(resourcesOf(action, setup)).toEqual(resources);
});

it.each<[Partial<AccessSetup>, string]>([
  [{ objectStore: undefined }, 'must name an S3 bucket'],
  [{ objectStore: '/var/objects' }, 'must name an S3 bucket'],
  [{ backupTo: 's3://' }, 'must name a bucket'],
  [{ kmsKeys: ['alias/logs'] }, 'is not the ARN of a key'],
])('refuses %j', (setup, message) => {
  expect(() => accessPolicy({ ...USUAL, ...setup }, {})).toThrow(message);
});
