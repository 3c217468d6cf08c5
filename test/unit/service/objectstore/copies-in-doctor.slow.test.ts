/** What `doctor` says about copies that purges do not reach, from the answers of the store to its findings. */
import { expect, it, onTestFinished } from 'vitest';
import { judgeBucket } from '../../../../src/cli/doctor/bucket.js';
import { inspectBucket } from '../../../../src/service/objectstore/bucket-inspection.js';
import { S3Store } from '../../../../src/service/objectstore/s3/store.js';
import { systemClock } from '../../../../src/shared/clock.js';
import { silentLogger } from '../../../../src/shared/logger.js';
import { S3Endpoint } from '../../../support/s3-endpoint/endpoint.js';
import type { Action } from '../../../support/s3-endpoint/faults.js';
import { s3Config } from './s3-subject.js';

const rule = (status: string, prefix: string) =>
  `<Rule><Status>${status}</Status><Filter><Prefix>${prefix}</Prefix></Filter></Rule>`;

/** `rules` undefined: the identity may not read them. */
async function inspect(rules: string | undefined, query = '', lifecycle?: Action) {
  const endpoint = await S3Endpoint.start();
  endpoint.createBucket('logs');
  const answer =
    rules === undefined
      ? ({ kind: 'error', status: 403, code: 'AccessDenied', message: 'Access Denied' } as const)
      : ({
          kind: 'answer',
          status: 200,
          body: `<ReplicationConfiguration>${rules}</ReplicationConfiguration>`,
        } as const);
  endpoint.onRequest = (request) =>
    request.query.has('replication') ? answer : request.query.has('lifecycle') ? lifecycle : undefined;
  const config = s3Config(`${endpoint.storeUrl('logs')}&delete-batch-max=2${query}`, endpoint.environment);
  const store = new S3Store(config, { clock: systemClock, logger: silentLogger, sameKeyWaitMs: 0 });
  onTestFinished(() => store.close().then(() => endpoint.stop()));
  return inspectBucket(store, [], { signal: new AbortController().signal }, () => undefined);
}

const problems = (bucket: Awaited<ReturnType<typeof inspect>>) =>
  judgeBucket('s3://logs', bucket, undefined)
    .filter(({ severity }) => severity !== 'ok')
    .map((finding) => JSON.stringify(finding));

it.each([
  [
    'an enabled rule',
    rule('Enabled', 'web/') + rule('Disabled', 'db/'),
    '',
    [
      /below 'web\/' are replicated.*unless the rule also replicates the deletes.*aws s3api get-bucket-replication/,
    ],
  ],
  ['a disabled rule', rule('Disabled', 'web/'), '', []],
  ['rules that cannot be read', undefined, '', []],
  ['soft delete', '', '&soft-delete=true', [/"notice".*soft delete keeps purged objects.*period has passed/]],
  ['no soft delete', '', '&soft-delete=false', []],
])('warns only of what an operator can change: %s', async (_, rules, query, expected) => {
  expect(problems(await inspect(rules, query))).toEqual(
    expected.map((text) => expect.stringMatching(text) as string),
  );
});

it('says how to clear the warning where soft delete is the default', async () => {
  const copies = { replicatedPrefixes: [], softDelete: 'default', hidesUploads: false } as const;
  expect(problems({ ...(await inspect('')), copies })).toEqual([
    expect.stringMatching(/"warning".*add soft-delete=true.*add soft-delete=false/),
  ]);
});

it('says that soft delete is unknown, and how to find out where the vendor has a command', async () => {
  const bucket = await inspect('');
  const message = expect.stringContaining('cannot read the setting for soft delete') as string;
  expect(judgeBucket('s3://logs', bucket, undefined)).toContainEqual({ severity: 'ok', message });
  expect(
    judgeBucket('azure://logs', { ...bucket, commandToShow: () => 'az show' }, undefined),
  ).toContainEqual(expect.objectContaining({ severity: 'notice', message, next: 'az show' }));
});

it.each([
  ['Garage without rules', 404, '', 0],
  ['a server without the feature', 501, '', 0],
  ['a refusal', 403, '<Error><Code>AccessDenied</Code></Error>', 1],
])(
  'warns of unknown lifecycle rules only if an operator can change that: %s',
  async (_, status, body, count) => {
    expect(problems(await inspect('', '', { kind: 'answer', status, body }))).toHaveLength(count);
  },
);
