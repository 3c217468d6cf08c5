/** What every command does with its environment and its output. */
import { expect, it } from 'vitest';
import { run } from '../run.js';

const stderrWith = async (env: NodeJS.ProcessEnv) => (await run(['completion', 'bash'], { env })).stderr;

it.each([
  ['SEXTON_DEFAULT_GRACEPERIOD', 'SEXTON_DEFAULT_GRACE_PERIOD'],
  ['SEXTON_ENDPOINT', 'SEXTON_ENDPOINTS'],
  ['sexton_data_dir', 'SEXTON_DATA_DIR'],
])('warns of %s, names %s, and prints no value', async (name, nearest) => {
  expect(await stderrWith({ [name]: 'secret' })).toBe(
    `warning: the variable ${name} is not a setting, and is ignored; the nearest one is ${nearest}\n`,
  );
});

it.each(['\r', '\n'])('warns of a value that ends in %j, and prints no value', async (end) => {
  const stderr = await stderrWith({ SEXTON_BACKUP_TO: `/backups${end}` });
  expect(stderr).toMatch(/^warning: the variable SEXTON_BACKUP_TO ends in a line break/);
  expect(stderr).not.toContain('/backups');
});

it('accepts the variables of other commands, and those that Kubernetes sets', async () => {
  const names = ['DATA_DIR', 'PORT', 'PORT_7401_TCP_ADDR', 'SERVICE_HOST', 'PEERS_SERVICE_PORT_GRPC'];
  expect(await stderrWith(Object.fromEntries(names.map((name) => [`SEXTON_${name}`, 'x'])))).toBe('');
});

it('escapes characters that act on a terminal, also in the messages of libraries', async () => {
  expect((await run(['a\u202eb\u009bc'])).stderr).toContain(String.raw`a\u202eb\u009bc`);
});
