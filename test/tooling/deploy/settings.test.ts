/**
 * All settings in deploy/: they must exist, be spelled as in the example file, show the defaults of the
 * program, and have values that the program accepts.
 */

import { describe, expect, it } from 'vitest';
import { CLIENT_FLAGS } from '../../../src/cli/client-command.js';
import { variableOf } from '../../../src/cli/flags/environment.js';
import { optionOf } from '../../../src/cli/flags/flag.js';
import { SERVE_FLAGS } from '../../../src/cli/serve/flags.js';
import {
  parseObjectStoreUrl,
  resolveObjectStoreConfig,
} from '../../../src/service/objectstore/object-store-url.js';
import { checkoutFiles } from '../../support/checkout-files.js';
import { readEnvFile, readText } from './deploy-files.js';

const example = readEnvFile('deploy/sexton.env.example');
const value = (name: string) => example.find((setting) => setting.name === name)?.value ?? '';

const elsewhere = [
  'deploy/Dockerfile',
  'deploy/compose.yaml',
  'docs/operating/by-hand.md',
  'deploy/kubernetes/config.yaml',
  'deploy/kubernetes/statefulset.yaml',
];

describe('deploy/sexton.env.example', () => {
  it('has each setting once', () => {
    const names = example.map((setting) => setting.name);
    expect(names.filter((name, index) => names.indexOf(name) !== index)).toEqual([]);
  });

  it('has every flag of `sexton serve`, and no other setting', () => {
    const settings = example.map((setting) => setting.name).filter((name) => name.startsWith('SEXTON_'));
    expect(settings.sort()).toEqual(SERVE_FLAGS.map((flag) => flag.env).sort());
  });

  it('shows the default of the flag for each setting that is commented out', () => {
    const shown = example.filter((setting) => setting.isDefault);
    const defaults = SERVE_FLAGS.filter((flag) => shown.some((setting) => setting.name === flag.env));
    expect(shown.length).toBeGreaterThan(5);
    expect(Object.fromEntries(shown.map((setting) => [setting.name, setting.value]))).toEqual(
      // A default that the manual describes in words has no value that one could type.
      Object.fromEntries(
        defaults.map(({ env, defaultText }) => [env, defaultText?.includes(' ') ? '' : defaultText]),
      ),
    );
  });

  it('describes a cluster of three in which this node has the address that it advertises', () => {
    const members = value('SEXTON_MEMBERS')
      .split(',')
      .map((member) => member.split('='));
    expect(members.map(([id]) => id)).toEqual(['1', '2', '3']);
    expect(members).toContainEqual([value('SEXTON_MEMBER_ID'), value('SEXTON_ADVERTISE')]);
    for (const [, address] of members) expect(address).toMatch(/^[a-z0-9.-]+:7401$/);
  });

  it('contains no credentials', () => {
    expect(value('AWS_ACCESS_KEY_ID')).toBe('');
    expect(value('AWS_SECRET_ACCESS_KEY')).toBe('');
  });
});

describe.each(elsewhere)('%s', (file) => {
  it('sets and mentions only settings that the example explains', () => {
    const ofClients = CLIENT_FLAGS.map(optionOf).map(variableOf);
    const known = [...example.map((setting) => setting.name), ...ofClients];
    // SEXTON_PORT is in a comment: it is a variable that Kubernetes would create.
    const used = (readText(file).match(/\bSEXTON_[A-Z_]*[A-Z]\b/g) ?? []).filter(
      (name) => name !== 'SEXTON_PORT',
    );
    expect(used).not.toEqual([]);
    expect(used.filter((name) => !known.includes(name))).toEqual([]);
  });
});

describe('values', () => {
  const valuesOf = (name: string) =>
    ['deploy/sexton.env.example', ...elsewhere].flatMap((file) =>
      [...readText(file).matchAll(new RegExp(`^ *#?${name}(?:=|: )'?([^'\\s]+)`, 'gm'))].map(
        ([, found = '']) => found,
      ),
    );

  it('every object store can be parsed and resolved by the program', () => {
    const stores = valuesOf('SEXTON_OBJECT_STORE');
    expect(stores).toHaveLength(4);
    for (const store of stores) {
      const config = resolveObjectStoreConfig(parseObjectStoreUrl(store), {
        AWS_ACCESS_KEY_ID: 'id',
        AWS_SECRET_ACCESS_KEY: 'secret',
      });
      expect(config).toMatchObject({ kind: 's3', pathStyle: true });
    }
  });

  it('every value is accepted by its flag', () => {
    // Values that Kubernetes builds from $(NAME) at start are checked with the manifests.
    const given = SERVE_FLAGS.filter((flag) => flag.flags.includes('<')).flatMap(({ env, parse }) =>
      valuesOf(env)
        .filter((text) => !text.includes('$('))
        .map((text) => ({ env, text, parse })),
    );
    expect(given.length).toBeGreaterThanOrEqual(SERVE_FLAGS.length - 1);
    for (const { env, text, parse } of given) expect(() => parse(text), `${env}=${text}`).not.toThrow();
  });

  it('every listener has the port that the rest of deploy/ uses', () => {
    // Once in the example, once in the image.
    const ports = (name: string) => valuesOf(name).map((address) => address.split(':')[1]);
    expect(ports('SEXTON_LISTEN')).toEqual(['7401', '7401']);
    expect(ports('SEXTON_HTTP_LISTEN')).toEqual(['7411', '7411']);
    expect(readText('deploy/Dockerfile')).toMatch(/^EXPOSE 7401 7411$/m);
  });
});

it('no file in deploy/ replaces a policy that an admin has set', () => {
  const commands = checkoutFiles('deploy')
    .map((file) => readText(`deploy/${file}`))
    // In a manifest, each argument has a line of its own.
    .flatMap((text) => text.replaceAll(/\n +- /g, ' ').match(/policy (?:set --\S+|remove)/g) ?? []);
  expect(new Set(commands)).toEqual(new Set(['policy set --if-unset']));
});
