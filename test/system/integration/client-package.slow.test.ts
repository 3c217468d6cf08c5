/**
 * The client's own package, as a user gets it: packed, installed into an empty project, type-checked and run. The examples in the
 * documents are part of that project.
 */
import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { checkPackage, createPackageFromTarballData } from '@arethetypeswrong/core';
import { build } from 'esbuild';
import { publint } from 'publint';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { buildClientPackage } from '../../../deploy/client-package/build.js';
import { FakeNode } from '../../support/fake-node/node.js';
import { startGrpc } from '../../support/grpc-fixture.js';
import { S3Endpoint } from '../../support/s3-endpoint/endpoint.js';
import { examplesIn, firstProgramIn } from './examples.js';
import { testCluster } from './processes.js';

const run = promisify(execFile);
const MODULES = fileURLToPath(new URL('../../../node_modules/', import.meta.url));
const directory = mkdtempSync(join(tmpdir(), 'sexton-client-'));
const built = join(directory, 'built');
const project = join(directory, 'project');
const installed = join(project, 'node_modules/sexton-client');
let tarball = '';

/** Copies an installed package. npm would run the `prepare` script of the original folder, even with --ignore-scripts. */
function withoutScripts(name: string): string {
  const copy = join(directory, 'dependencies', name);
  cpSync(join(MODULES, name), copy, { recursive: true });
  const file = join(copy, 'package.json');
  const manifest = JSON.parse(readFileSync(file, 'utf8')) as object;
  writeFileSync(file, JSON.stringify({ ...manifest, scripts: {} }));
  return copy;
}

beforeAll(async () => {
  buildClientPackage(built);
  await run('npm', ['pack', '--pack-destination', directory, '--loglevel=error'], { cwd: built });
  tarball = join(directory, readdirSync(directory).find((name) => name.endsWith('.tgz')) ?? '');
  mkdirSync(project);
  writeFileSync(join(project, 'package.json'), '{ "type": "module" }');
  // The cache is empty. Therefore the install fails if the package needs anything except these folders.
  const dependencies = ['@exodus/bytes', '@grpc/grpc-js', '@grpc/proto-loader'].map(withoutScripts);
  const flags = ['--offline', `--cache=${join(directory, 'cache')}`, '--install-links=false', '--no-audit'];
  await run('npm', ['install', ...flags, tarball, ...dependencies], { cwd: project });
  // The copies find their own dependencies here.
  symlinkSync(MODULES, join(directory, 'dependencies/node_modules'));
  // The dependencies of the examples.
  for (const name of ['@aws-sdk', '@opentelemetry', '@smithy', '@types'])
    symlinkSync(join(MODULES, name), join(project, 'node_modules', name));
});
afterAll(() => rmSync(directory, { recursive: true }));

/** A package of ES modules has no types for compilers that expect CommonJS, and for those that know no entry points. */
const isForCommonJs = (problem: object | string): boolean =>
  typeof problem === 'object' &&
  'resolutionKind' in problem &&
  (problem.resolutionKind === 'node10' || problem.resolutionKind === 'node16-cjs');

it('has entry points and types that every tool finds', async () => {
  const { messages } = await publint({ pkgDir: installed, strict: true });
  expect(messages).toEqual([]);

  const checked = await checkPackage(createPackageFromTarballData(readFileSync(tarball)), {
    entrypoints: ['.'],
  });
  const problems = checked.types === false ? ['no types'] : checked.problems;
  expect(problems.filter((problem) => !isForCommonJs(problem))).toEqual([]);
});

it('runs in a bundle, away from its files', async () => {
  const server = await startGrpc(new FakeNode({ memberId: 1 }));
  onTestFinished(() => server.close());
  const contents = `import { SextonClient } from 'sexton-client';
const client = new SextonClient({ endpoints: '${server.address}' });
client.createStream({ name: 'web' }).then(({ state }) => console.log(state)).finally(() => client.close());`;
  const outfile = join(directory, 'bundle.cjs');
  await build({ stdin: { contents, resolveDir: project }, outfile, bundle: true, platform: 'node' });

  expect((await run(process.execPath, [outfile])).stdout).toBe('ACTIVE\n');
});

it.each(['as printed', 'minified'])(
  "runs the README's program %s, and retries a refused part",
  async (form) => {
    const contents = firstProgramIn('docs/client.md');
    const outfile = join(project, 'upload.mjs');
    if (form === 'minified') {
      const banner = {
        js: /--banner:js="(.*)"/.exec(readFileSync(join(installed, 'README.md'), 'utf8'))![1]!,
      };
      const stdin = { contents, resolveDir: project };
      await build({ stdin, outfile, banner, bundle: true, minify: true, platform: 'node', format: 'esm' });
    } else writeFileSync(outfile, contents);

    const running = await testCluster({ members: 1 });
    onTestFinished(() => running.close());
    const { client, cluster } = running;
    cluster.start();
    const expiries: unknown[] = [];
    const store = await S3Endpoint.start({
      onRequest: ({ query }) =>
        expiries.push(query.get('X-Amz-Expires')) === 2
          ? { kind: 'error', status: 429, code: 'SlowDown' }
          : undefined,
    });
    onTestFinished(() => store.stop());
    const bucket = store.createBucket('logs');
    const { prefix } = await client.createStream({ name: 'web' });
    const body = randomBytes(11_000_000);
    writeFileSync(join(project, '1.log'), body);
    const env = {
      ...store.environment,
      AWS_ENDPOINT_URL: store.url,
      AWS_REGION: 'us-east-1',
      SEXTON_ENDPOINTS: cluster.endpoints.join(','),
    };

    const { stdout } = await run(process.execPath, ['upload.mjs', 'web', '1.log'], { cwd: project, env });
    expect(stdout).toBe(`stored ${prefix}1.log\n`);
    expect(body.equals(bucket.current(`${prefix}1.log`)!.body)).toBe(true);
    expect(expiries).toEqual(Array(6).fill(expect.any(String)));
  },
);

/** What the examples use without declaring it, because an earlier example has done so. */
const CONTEXT = `import type * as sexton from 'sexton-client';
declare global {
  const client: sexton.SextonClient;
  const SextonError: typeof sexton.SextonError;
}
`;

/** Runs the compiled examples of the package's README in their order, with one client. Resolves to the lines that they print. */
async function runExamples(): Promise<readonly string[]> {
  const server = await startGrpc(new FakeNode({ memberId: 1 }));
  onTestFinished(() => server.close());
  // A watch runs beside the other examples until the client is closed.
  const steps = examplesIn('docs/client.md').map(({ name, text }) =>
    text.includes('watchStreams(')
      ? `import('./${name}.js').catch(unlessCancelled).then(() => console.log('watched'));`
      : `await import('./${name}.js');`,
  );
  writeFileSync(
    join(project, 'examples.js'),
    `import { SextonClient, SextonError } from 'sexton-client';
Object.assign(globalThis, { SextonError, client: new SextonClient({ endpoints: '${server.address}' }) });
function unlessCancelled(error) {
  if (error.reason !== 'CANCELLED') throw error;
}
${steps.join('\n')}
client.close();
`,
  );
  return (await run(process.execPath, ['examples.js'], { cwd: project })).stdout.split('\n');
}

it('compiles in a strict project, together with all examples, and runs those of its README', async () => {
  writeFileSync(join(project, 'context.d.ts'), CONTEXT);
  const examples = ['docs/client.md', 'proto/INGEST_CLIENT.md'].flatMap(examplesIn);
  expect(examples.length).toBeGreaterThan(6);
  cpSync(join(installed, 'example/ingest-node'), join(project, 'ingest-node'), { recursive: true });
  examples.push({ name: 'upload', text: firstProgramIn('docs/client.md') });
  examples.push({
    name: 'ingest-node',
    text: readFileSync(join(installed, 'example/ingest-node.ts'), 'utf8'),
  });
  const files = examples.map(({ name, text }) => {
    const file = `${name}.ts`;
    writeFileSync(
      join(project, file),
      `${text.replaceAll("from 'sexton'", "from 'sexton-client'")}export {};\n`,
    );
    return file;
  });
  writeFileSync(
    join(project, 'app.ts'),
    `import { SextonClient, SextonError, type Stream } from 'sexton-client';
const client = new SextonClient({ endpoints: process.argv[2] ?? '' });
try {
  const stream: Stream = await client.createStream({ name: 'web' });
  console.log(stream.name, stream.state);
} catch (error) {
  console.log(error instanceof SextonError ? error.reason : error);
} finally {
  client.close();
}
`,
  );
  const options = ['--module', 'nodenext', '--target', 'es2023', '--strict', '--types', 'node'];
  options.push('--rewriteRelativeImportExtensions');
  const compiled = await run(
    process.execPath,
    [join(MODULES, 'typescript/bin/tsc'), ...options, 'context.d.ts', 'app.ts', ...files],
    { cwd: project },
  ).catch((error: unknown) => error as { readonly stdout: string });
  expect(compiled.stdout).toBe('');
  const server = await startGrpc(new FakeNode({ memberId: 1 }));
  const { stdout } = await run(process.execPath, ['app.js', server.address], { cwd: project });
  await server.close();
  expect(stdout).toBe('web ACTIVE\n');
  const printed = await runExamples();
  for (const line of ['a ACTIVE', 'web ACTIVE', 'undefined ACTIVE', 'already there', 'watched'])
    expect(printed).toContain(line);
});
