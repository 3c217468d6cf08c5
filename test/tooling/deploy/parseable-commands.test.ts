/** The commands with which the manifests start the helper and the gateway: the program must know every flag and variable. */
import { expect, it } from 'vitest';
import { run } from '../../unit/cli/run.js';
import { readYaml } from './deploy-files.js';

interface Container {
  readonly args: readonly string[];
  readonly env: readonly { readonly name: string }[];
}
interface Manifest {
  readonly spec: { readonly template?: { readonly spec: { readonly containers: readonly Container[] } } };
}

const containers = (readYaml('deploy/kubernetes/parseable.yaml') as Manifest[]).flatMap(
  ({ spec }) => spec.template?.spec.containers ?? [],
);
const commands = containers.map(({ args, env }) => ({ args, variables: env.map(({ name }) => name) }));

it.each(commands)('sexton $args.0 $args.1', async ({ args, variables }) => {
  const [group = '', command = '', ...flags] = args;
  const { stdout } = await run([group, command, '--help']);
  expect(stdout).toContain(`Usage: sexton ${group} ${command} `);
  for (const flag of flags) expect(stdout).toContain(`${flag.split('=')[0]} <`);
  for (const name of variables.filter((each) => each.startsWith('SEXTON_')))
    expect(stdout).toContain(`[${name}]`);
});
