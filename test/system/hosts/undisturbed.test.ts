/** The life of one cluster without a kill. It prints the time of each command, for docs/reference/performance.md. */
import { expect, it } from 'vitest';
import { nextProgram } from './archives.js';
import { Cluster } from './cluster.js';

it('one cluster is set up, changed, upgraded, mended and restored', async () => {
  const cluster = await Cluster.init('undisturbed', 3);
  const timed = async (what: string, ...args: string[]): Promise<string> => {
    const startMs = performance.now();
    const output = await cluster.sexton('cluster', ...args);
    console.log(`${what}: ${Math.round((performance.now() - startMs) / 1000)} s`);
    return output;
  };
  await timed('the first apply', 'apply');
  await cluster.sexton('stream', 'create', 'web');
  expect(await timed('nothing to do', 'apply')).toContain('Nothing to do.');

  cluster.editSettings((text) => `${text}SEXTON_LOG_LEVEL=debug\n`);
  await timed('a setting', 'apply');

  await cluster.host(3).loseDisk();
  await timed('a lost disk', 'replace', 'sexton-3', '--yes');

  const before = await cluster.leader();
  const followers = before.members.filter(({ member }) => member.memberId !== before.leader.memberId);
  const hosts = cluster.site.hosts.filter(({ name }) =>
    followers.some(({ member }) => member.address === `${name}:7401`),
  );
  await Promise.all(hosts.map((host) => host.loseDisk()));
  await timed('two lost disks', 'restore', '--yes');
  expect((await cluster.leader()).clusterId).not.toBe(before.clusterId);
  await cluster.sexton('purge', 'resume', '--all');
  await cluster.sexton('purge', 'finish-recovery', '--yes');

  await timed('an upgrade', 'apply', '--program', (await nextProgram()).path);
  expect(await cluster.sexton('stream', 'get', 'web')).toContain('ACTIVE');
});
