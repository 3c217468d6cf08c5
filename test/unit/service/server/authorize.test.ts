/** The limits of a principal hold for every method and every field of the proto files. A new one fails here until it is classified. */
import type { MethodDefinition } from '@grpc/proto-loader';
import { once } from 'node:events';
import { describe, expect, it } from 'vitest';
import { parseAccessRules } from '../../../../src/service/access/access-rules.js';
import type { Status__Output } from '../../../../src/generated/google/rpc/Status.js';
import { packageDefinition } from '../../../support/package-definition.js';
import { fromRpcStatus } from '../../../../src/rpc/status.js';
import { authorize, METHOD_PERMISSION, SERVED_METHODS } from '../../../../src/service/server/methods.js';
import { definitionOf, securedCluster } from './secured-cluster.js';

const ACME = { role: 'admin', tenants: ['acme'], namePrefixes: ['web-'] };

/** Fields that say what a request is about: a value within the limits, and values outside them. */
const NAMING: Record<string, readonly [unknown, ...unknown[]]> = {
  tenant: ['acme', 'globex', ''],
  name: ['web-1', 'db-1'],
  prefix: ['acme/web-1/', 'globex/web-1/', 'acme/db-1/', 'acme/', 'web-1/'],
  streams: [
    [{ tenant: 'acme', name: 'web-1' }],
    [
      { tenant: 'acme', name: 'web-1' },
      { tenant: 'globex', name: 'web-1' },
    ],
  ],
  target: [
    { tenant: 'acme', name: 'web-1' },
    { tenant: 'globex', name: 'web-1' },
    { tenant: 'acme', name: 'db' },
    null,
  ],
};
/** Fields that only narrow a list, which the handler filters by the limits anyway. */
const FILTERS = `allTenants namePrefix pageSize pageToken showDeleted states phases consistency deletedBy deletedSince held
  awaitsApproval startRevision progressInterval includePurgeProgress principal since until waitingOnly resumeToken ListReceipts.name
  ListUsage.name changedAfter incarnations order includeDetails`;
/** Fields that cannot reach another stream. The catalog accepts an incarnation only together with its own name. */
const SETTINGS = `incarnation etag requestId validateOnly labels prefixPerLife checkPrefix gracePeriod allowMissing reason
  discardNewWrites minimumAge includeUsage adoptAs force execute nodeId ttl uploadDeadline coversEarlier settled settleTime
  listHiddenFiles retentionOnly releasedOnly damageIds includeCheckMemos deletedByNode nodeFinished mayRemain days forWriter note
  tombstoneRevision age sender previousClusterUid previousRevision unlessThrowaway`;
/** The owner and the scope of the session limit these. */
const OF_SESSION = `sessionId sequence drainedRevision takenUp renewOnly countsDeletes nodeDown libraryLevel objection nodeProblem
  nodeKind nodeFault forgotten occupied unsettled keepsNoData nodeVersion safeHolds retentionProblem holdsRevision
  unrestored restoreProblem refusedEvents`;
/** Each entry is authorised as a call of its own. */
const CARRIED = 'mutations calls';
const CLASSIFIED = new Set([FILTERS, SETTINGS, OF_SESSION, CARRIED].join(' ').split(/\s+/));

const WHOLE_CLUSTER = [
  'ClusterService/TransferLeadership',
  'ClusterService/AddMember',
  'ClusterService/PromoteMember',
  'ClusterService/RemoveMember',
  'ClusterService/Backup',
  'ClusterService/TestWebhook',
  'StorageService/SetPolicy',
  'StorageService/StartScan',
  'StorageService/FinishRecovery',
];

type Answer = Record<'id' | 'sequence', number> & { error?: Status__Output };

const METHODS = [...METHOD_PERMISSION.keys()];

/** The fields of the request that are not classified as harmless. */
function namingFields(method: string): string[] {
  const { requestType } = definitionOf(method) as unknown as MethodDefinition<object, object>;
  return (requestType.type as { field: { name: string }[] }).field
    .map(({ name }) => name)
    .filter((name) => !CLASSIFIED.has(name) && !CLASSIFIED.has(`${method.split('/')[1]}.${name}`));
}

/** A request within the limits, and each request that differs from it by one value outside them. */
function requestsOf(method: string) {
  const fields = namingFields(method);
  const inside = Object.fromEntries(fields.map((field) => [field, NAMING[field]![0]]));
  const outside = fields.flatMap((field) =>
    NAMING[field]!.slice(1).map((value) => ({ ...inside, [field]: value })),
  );
  return { inside, outside };
}

describe('a principal with limits', () => {
  const limitable = METHODS.filter((method) => !WHOLE_CLUSTER.includes(method));

  it('has a rule for every field of every request', () => {
    const unknown = limitable.flatMap((method) =>
      namingFields(method)
        .filter((field) => !(field in NAMING))
        .map((field) => `${method}.${field}`),
    );
    expect(unknown).toEqual([]);
  });

  it('is refused whatever names something outside them, and whatever affects the whole cluster', async () => {
    const { outcome } = await securedCluster({ acme: ACME });
    for (const method of WHOLE_CLUSTER)
      expect(await outcome('acme', method, {}), method).toBe('PERMISSION_DENIED');
    for (const method of limitable.filter((each) => !definitionOf(each).requestStream)) {
      const { inside, outside } = requestsOf(method);
      expect(await outcome('acme', method, inside), method).not.toBe('PERMISSION_DENIED');
      const outcomes = await Promise.all(outside.map((request) => outcome('acme', method, request)));
      expect(
        outside.filter((_request, at) => outcomes[at] !== 'PERMISSION_DENIED'),
        method,
      ).toEqual([]);
    }
  });

  it.each([
    ['MultiplexCalls', 'calls', 'id', 'answers', 'sexton.v1.MultiplexedCall'],
    ['MutateStreams', 'mutations', 'sequence', 'results', 'sexton.v1.StreamMutation'],
  ] as const)('is refused the same in %s', async (carrier, list, id, answers, itemType) => {
    const { leader, bearer } = await securedCluster({ acme: ACME });
    const { field } = (
      packageDefinition[itemType] as { type: { field: { name: string; typeName: string }[] } }
    ).type;
    const cases = field
      .filter(({ typeName }) => typeName.endsWith('Request'))
      .flatMap(({ name, typeName }) => {
        const { inside, outside } = requestsOf(`StreamService/${typeName.replace('Request', '')}`);
        return [inside, ...outside].map((request) => ({
          item: { [name]: request },
          isDenied: request !== inside,
        }));
      });
    const call = leader.streams[carrier](bearer('acme'));
    const denied: number[] = [];
    call.on('data', (message: Record<typeof answers, Answer[]>) => {
      for (const answer of message[answers])
        if (answer.error && fromRpcStatus(answer.error, { readOnly: false }).reason === 'PERMISSION_DENIED')
          denied.push(answer[id]);
    });
    call.end({ [list]: cases.map(({ item }, at) => ({ [id]: at + 1, ...item })) });
    await once(call, 'end');
    expect(denied.length).toBeGreaterThan(0);
    expect(denied.sort((a, b) => a - b)).toEqual(
      cases.flatMap(({ isDenied }, at) => (isDenied ? [at + 1] : [])),
    );
  });
});

describe('the prefixes of a principal', () => {
  function isAllowed(limits: object, method: 'CreateStream' | 'AuditStorage', request: object) {
    const principals = [
      { name: 'it', role: 'operator', certificates: ['it'], ...limits },
      { name: 'other', role: 'ingest', tenants: ['globex'] },
    ];
    const principal = parseAccessRules(JSON.stringify({ principals })).certificates.get('it')!;
    try {
      authorize(principal, SERVED_METHODS[method], request);
      return true;
    } catch (error) {
      expect(error).toMatchObject({ reason: 'PERMISSION_DENIED' });
      return false;
    }
  }

  it.each([
    [{ tenants: ['acme'] }, 'acme', 'web', 'acme/other/deep/', true],
    [{ tenants: ['acme'] }, 'acme', 'web', 'acme-2/web/', false],
    [{ tenants: ['acme', 'beta'] }, 'acme', 'web', 'beta/web/', false],
    [{ tenants: ['acme'], extraPrefixes: ['old/acme/'] }, 'acme', 'web', 'old/acme/web/', true],
    [{ tenants: ['acme'], extraPrefixes: ['old/acme/'] }, 'acme', 'web', 'old/', false],
    [{ namePrefixes: ['Grö'] }, '', 'Größe', 'Gr%C3%B6%C3%9Fe/', true],
    [{ namePrefixes: ['Grö'] }, '', 'Größe', 'Größe/7/', true],
    [{ namePrefixes: ['web-'] }, 'globex', 'web-1', '', true],
    [{ namePrefixes: ['web-'] }, '', 'web-1', 'payments/', false],
    [{ tenants: [''] }, '', 'glob', '', true],
    [{ tenants: [''] }, '', 'globex', '', false],
    [{ tenants: [''] }, '', 'web', 'globex/orders/', false],
    [{}, '', 'web', 'globex/', true],
  ])('%j: the stream %j %j with the prefix %j is allowed: %s', (limits, tenant, name, prefix, expected) => {
    expect(isAllowed(limits, 'CreateStream', { tenant, name, prefix })).toBe(expected);
  });

  it.each([
    [{ tenants: ['acme'] }, 'acme/', true],
    [{ tenants: ['acme'] }, 'acme', false],
    [{ tenants: ['acme'] }, '', false],
    [{ namePrefixes: ['web-'] }, 'web-', true],
    [{ namePrefixes: ['web-'] }, 'globex/web-', true],
    [{ tenants: [''] }, 'glo', false],
  ])('%j: an audit of %j is allowed: %s', (limits, prefix, expected) => {
    expect(isAllowed(limits, 'AuditStorage', { prefix })).toBe(expected);
  });
});
