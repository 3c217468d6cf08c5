/** Beside Parseable the gateway makes every delete, and notes the user. */
import { beforeEach, expect, it } from 'vitest';
import { senderOf } from '../../../../src/addons/parseable/gateway/sender.js';
import type { CliIo } from '../../../../src/cli/io.js';
import { readCurrent } from '../../../../src/service/catalog/queries.js';
import { type GrpcFixture, startGrpc } from '../../../support/grpc-fixture.js';
import { clock, World } from '../../service/audit/world.js';
import {
  beginDrain,
  beginPurge,
  create,
  markDeleted,
  markPurged,
  setPolicy,
} from '../../service/catalog/support/memory-catalog.js';
import { run } from '../run.js';

const noteOf = (user: string) =>
  senderOf({ authorization: `Basic ${btoa(`${user}:secret`)}`, 'x-forwarded-for': '2001:db8::1, 10.0.0.7' });

const DELETES = {
  web: { by: 'parseable', note: noteOf('ann') },
  db: { by: 'parseable', note: noteOf('anna') },
  own: { by: 'ann' },
};

let node: World['node'];
let server: GrpcFixture;
beforeEach(async () => {
  ({ node } = new World());
  node.raiseFeatureLevel();
  node.apply(setPolicy({ purgesPerHourMax: 0 }));
  for (const [name, deleter] of Object.entries(DELETES)) {
    node.apply(create(name));
    node.apply(markDeleted(name, deleter));
  }
  server = await startGrpc(node, { clock });
  return () => server.close();
});

const sexton = (line: string, io: Partial<CliIo> = {}) =>
  run([...line.split(' '), `--endpoints=${server.address}`], io);
const streamOf = (name: string) => readCurrent(node.catalog, '', name)!;
const approved = () => Object.keys(DELETES).filter((name) => streamOf(name).approval !== undefined);

it('the list shows the user, and --deleted-by finds exactly that name or the principal', async () => {
  const rows = async (name: string) =>
    (await sexton(`stream list --deleted-by ${name}`)).stdout
      .trimEnd()
      .split('\n')
      .slice(1)
      .map((row) => row.split(/ {2,}/)[4]);
  expect(await rows('ann')).toEqual(['ann', 'parseable (user ann)']);
  expect(await rows('parseable')).toEqual(['parseable (user anna)', 'parseable (user ann)']);
  await sexton('stream undelete --deleted-by anna');
  expect(['db', 'web'].map((name) => streamOf(name).state)).toEqual(['ACTIVE', 'DELETED']);
});

it('a note gets a delete into an approval only if the admin has seen who wrote it', async () => {
  expect((await sexton('purge approve --deleted-by ann --yes')).stderr).toContain('left out 1 stream');
  expect(approved()).toEqual(['own']);
  const { stderr } = await sexton('purge approve --deleted-by ann', { ask: () => Promise.resolve('y') });
  expect(stderr).toContain('parseable (user ann)');
  expect(approved()).toEqual(['web', 'own']);
});

it('the receipts are found by the user too', async () => {
  await sexton('purge approve --all --yes');
  for (const { incarnation } of ['web', 'db'].map(streamOf)) {
    node.apply(beginPurge(incarnation, node.apply(beginDrain(incarnation)).stream!.drainRevision!));
    node.apply(markPurged(incarnation));
  }
  const { stdout } = await sexton('purge history --principal ann -o json');
  expect(JSON.parse(stdout)).toMatchObject({ name: 'web', deletedBy: 'parseable' });
});
