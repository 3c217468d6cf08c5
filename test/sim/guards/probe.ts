/**
 * The clean-up of the S3 probe, against a server whose listings may ignore their prefix. The simulated bucket does not speak S3,
 * so this server only writes the XML of listings. The oracle: nothing is removed but the probe's own scratch and that of dead probes.
 */
import { ObjectStoreError } from '../../../src/service/objectstore/object-store.js';
import type { S3Calls } from '../../../src/service/objectstore/s3/client.js';
import { findUploadDialect } from '../../../src/service/objectstore/s3/probe.js';
import { Scratch } from '../../../src/service/objectstore/s3/scratch.js';
import type { S3Request, S3Transport } from '../../../src/service/objectstore/s3/transport.js';
import { silentLogger } from '../../../src/shared/logger.js';
import { VIRTUAL_EPOCH_MS as NOW_MS } from '../../support/clocks.js';
import type { Prng } from '../prng.js';
import type { RunLoop } from '../run-loop.js';
import { Violation } from '../violation.js';
import { ORACLE } from './oracle.js';

const HOUR_MS = 3_600_000;
const DEAD_PROBES_KEY = '.sexton/probe/dead/first';
/** Each may be an object, an unfinished upload, or both. */
const AGES_MS: Readonly<Record<string, number>> = {
  '.sexton/owner.json': HOUR_MS,
  [DEAD_PROBES_KEY]: HOUR_MS,
  '.sexton/probe/running/first': 1_000,
  '.sexton/probes': HOUR_MS,
  'web/date=2026-01-01/a.parquet': HOUR_MS,
};

export async function cleanUpAfterProbe(random: Prng, loop: RunLoop): Promise<void> {
  const some = (): string[] => Object.keys(AGES_MS).filter(() => random.chance(0.7));
  const [objects, uploads] = [some(), some()];
  const ignoresPrefix = random.chance(0.5);
  const remove = (key: string): Promise<void> => {
    if (key !== DEAD_PROBES_KEY && !key.startsWith(scratch.prefix))
      loop.violated(new Violation(ORACLE, `the probe removes ${key}`));
    return Promise.resolve();
  };
  const transport = {
    where: 'the simulated server',
    time: { nowMs: () => NOW_MS },
    listings: {},
    call: ({ query = {} }: S3Request) => {
      const isOfUploads = 'uploads' in query;
      const keys = (isOfUploads ? uploads : objects).filter(
        (key) => ignoresPrefix || key.startsWith(query['prefix']!),
      );
      return Promise.resolve({ body: Buffer.from(listingOf(keys, isOfUploads)) });
    },
  } as unknown as S3Transport;
  const calls = {
    delete: remove,
    beginUpload: (key: string) => Promise.resolve(String(uploads.push(key))),
    abortUpload: ({ key }: { readonly key: string }) => remove(key),
  } as unknown as S3Calls;
  const scratch: Scratch = new Scratch(transport, calls, silentLogger);
  const call = { signal: new AbortController().signal };
  const options = { transport, calls, uploads: { byPrefix: true, isComplete: true } };
  objects.push(`${scratch.prefix}first`);
  await findUploadDialect(options, `${scratch.prefix}upload`, scratch.staleBeforeMs, call).catch(
    (error: unknown) => {
      if (!ignoresPrefix || !(error instanceof ObjectStoreError)) throw error;
    },
  );
  await scratch.remove(call);
}

function listingOf(keys: readonly string[], isOfUploads: boolean): string {
  const entries = keys.map((key) => {
    const time = new Date(NOW_MS - (AGES_MS[key] ?? 0)).toISOString();
    return isOfUploads
      ? `<Upload><Key>${key}</Key><UploadId>1</UploadId><Initiated>${time}</Initiated></Upload>`
      : `<Version><Key>${key}</Key><LastModified>${time}</LastModified></Version>`;
  });
  const root = isOfUploads ? 'ListMultipartUploadsResult' : 'ListVersionsResult';
  return `<${root}><IsTruncated>false</IsTruncated>${entries.join('')}</${root}>`;
}
