import { describe, expect, it } from 'vitest';
import { digestOf, parseAccessRules, subjectKey } from '../../../../src/service/access/access-rules.js';
import { createToken, matchesToken, parseTokenHash, tokenId } from '../../../../src/service/access/tokens.js';

const { token, hash } = createToken();
const issuer = {
  issuer: 'https://issuer.example',
  audience: 'sexton',
  jwksUrl: 'https://issuer.example/keys',
};

const parse = (file: unknown) => parseAccessRules(JSON.stringify(file));

describe('the access file', () => {
  it('has a digest that depends on who may do what, and not on the order', () => {
    const alice = { name: 'alice', role: 'admin', tokens: [hash] };
    const bob = { name: 'bob', role: 'reader', certificates: ['bob.example'], tenants: ['a', 'b'] };
    const digest = (...principals: unknown[]) => digestOf(parse({ principals }));
    expect(digest({ ...bob, tenants: ['b', 'a'] }, alice)).toBe(digest(alice, bob));
    const others = [
      digest(alice, bob),
      digest(alice),
      digest({ ...alice, tokens: [createToken().hash] }, bob),
      digest(alice, { ...bob, role: 'operator' }),
      digest(alice, { ...bob, tenants: ['a'] }),
    ];
    expect(new Set(others).size).toBe(others.length);
  });

  it('names principals with their role, limits and credentials', () => {
    const rules = parse({
      principals: [
        { name: 'alice', role: 'admin', tokens: [hash] },
        {
          name: 'ingest-1',
          role: 'ingest',
          certificates: ['Ingest-1.example'],
          namePrefixes: ['web-'],
          tenants: ['a'],
          extraPrefixes: ['old/'],
        },
        { name: 'pod', role: 'reader', subjects: [{ issuer: issuer.issuer, subject: 'pod-1' }] },
      ],
      issuers: [issuer],
    });
    expect([...rules.tokens.values()].map(({ principal }) => principal)).toMatchObject([
      { name: 'alice', role: 'admin' },
    ]);
    expect(rules.certificates.get('ingest-1.example')).toEqual({
      name: 'ingest-1',
      role: 'ingest',
      streams: { tenants: ['a'], namePrefixes: ['web-'], extraPrefixes: ['old/'], knownTenants: ['a'] },
    });
    expect(rules.subjects.get(subjectKey(issuer.issuer, 'pod-1'))).toMatchObject({ name: 'pod' });
  });

  it.each([
    ['no JSON', '{"principals":[{"name":"secret-word"', /^\[INVALID_ARGUMENT] access file: is not JSON/],
    ['a list', '[]', /must be a JSON object/],
    ['an unknown field', { principal: [] }, /principal: is not a known field/],
    [
      'a misspelt limit',
      { principals: [{ name: 'a', role: 'ingest', tenant: ['a'] }] },
      /principals\[0\]: tenant: is not/,
    ],
    ['no role', { principals: [{ name: 'a' }] }, /principals\[0\]: role: is missing/],
    [
      'another role',
      { principals: [{ name: 'a', role: 'root' }] },
      /must be one of reader, ingest, operator, admin/,
    ],
    [
      'a token in place of its hash',
      { principals: [{ name: 'a', role: 'reader', tokens: [token] }] },
      /must have the hashes/,
    ],
    [
      'extra prefixes alone',
      { principals: [{ name: 'a', role: 'ingest', extraPrefixes: ['x/'] }] },
      /needs 'tenants'/,
    ],
    [
      'an extra prefix that is no folder',
      { principals: [{ name: 'a', role: 'ingest', tenants: ['a'], extraPrefixes: [''] }] },
      /must be folders/,
    ],
    ['an empty list', { principals: [{ name: 'a', role: 'ingest', tenants: [] }] }, /not empty/],
    [
      'a name twice',
      {
        principals: [
          { name: 'a', role: 'reader' },
          { name: 'a', role: 'admin' },
        ],
      },
      /principals\[1\]: name: 'a' is there twice/,
    ],
    [
      'a token of two principals',
      {
        principals: [
          { name: 'a', role: 'reader', tokens: [hash] },
          { name: 'b', role: 'admin', tokens: [hash] },
        ],
      },
      /belongs to two principals/,
    ],
    [
      'an issuer that is not listed',
      { principals: [{ name: 'a', role: 'reader', subjects: [{ issuer: 'x', subject: 'y' }] }] },
      /'x' is not in 'issuers'/,
    ],
    [
      'keys that anybody can replace',
      { issuers: [{ ...issuer, jwksUrl: 'http://issuer.example/keys' }] },
      /https:\/\//,
    ],
    [
      'a rate that is not a number',
      { principals: [{ name: 'a', role: 'reader', requestsPerSecond: '5' }] },
      /requestsPerSecond: must be a number from 0.1/,
    ],
    [
      'an issuer twice',
      { issuers: [issuer, { ...issuer, audience: 'other' }] },
      /issuers\[1\]: issuer: .* is there twice/,
    ],
    ['a flood of values', `{"principals":[${'0,'.repeat(300_000)}{}]}`, /more than 300000 values/],
    ['two sources of keys', { issuers: [{ ...issuer, jwksFile: '/keys' }] }, /not both/],
  ])('refuses %s', (_what, file, message) => {
    const text = typeof file === 'string' ? file : JSON.stringify(file);
    const refused = (): unknown => parseAccessRules(text);
    expect(refused).toThrow(message);
    // The wrong file may hold secrets.
    expect(refused).not.toThrow(token);
    expect(refused).not.toThrow('secret-word');
  });
});

describe('a token', () => {
  it('matches its own hash and no other', () => {
    const parsed = parseTokenHash(hash)!;
    expect(tokenId(token)).toBe(parsed.id);
    expect(matchesToken(parsed, token)).toBe(true);
    expect(matchesToken(parsed, createToken().token)).toBe(false);
    expect(matchesToken(parsed, `${token.slice(0, -1)}${token.endsWith('A') ? 'B' : 'A'}`)).toBe(false);
    expect(hash).not.toContain(token.slice(-43));
  });
});

it('accepts a tenant that cannot exist, with a warning', () => {
  const principals = [{ name: 'alice', role: 'reader', tenants: ['', 'acme', 'acme '] }];
  expect(parseAccessRules(JSON.stringify({ principals })).warnings).toEqual([
    expect.stringContaining('the tenant "acme ", which cannot exist'),
  ]);
});
