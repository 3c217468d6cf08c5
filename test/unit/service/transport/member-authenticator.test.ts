/** Who counts as a member: by certificate, by the cluster's secret, and what the rest of the world gets. */
import { type Client, Metadata, Server, ServerCredentials, type ServiceError, status } from '@grpc/grpc-js';
import { afterEach, describe, expect, it } from 'vitest';
import { CertificateFiles } from '../../../../src/rpc/certificate-files.js';
import { certificateNames, matchesName } from '../../../../src/rpc/certificate-names.js';
import { systemClock } from '../../../../src/shared/clock.js';
import { silentLogger } from '../../../../src/shared/logger.js';
import {
  MemberAuthenticator,
  type MemberAuthenticatorOptions,
} from '../../../../src/service/transport/member-authenticator.js';
import {
  RaftClient,
  raftServiceDefinition,
  type RaftServiceHandlers,
} from '../../../../src/service/transport/wire/raft-service.js';
import { clientTls } from '../../../support/tls/files.js';

const FIELDS = { cert: 'cert', key: 'key', ca: 'ca' };
const SECRET = Buffer.alloc(32, 7);
const closing: (() => void)[] = [];
afterEach(() => {
  for (const close of closing.splice(0)) close();
});

const certificate = (name: Parameters<typeof clientTls>[0]): CertificateFiles => {
  const files = new CertificateFiles(clientTls(name), FIELDS, { clock: systemClock, logger: silentLogger });
  closing.push(() => files.close());
  return files;
};
const authenticator = (options: Omit<MemberAuthenticatorOptions, 'clock'>) =>
  new MemberAuthenticator({ clock: systemClock, ...options });

/** Answers every method, and counts what came through. */
class Listener {
  readonly server = new Server();
  readonly authenticator: MemberAuthenticator;
  reached = 0;

  constructor(open: MemberAuthenticator) {
    this.authenticator = open;
    const answer = (_call: unknown, callback: (error: null, response: object) => void): void => {
      this.reached++;
      callback(null, {});
    };
    const service: RaftServiceHandlers = {
      Handshake: answer,
      OfferSnapshot: answer,
      InstallSnapshot: answer,
      Connect: (call) => {
        this.reached++;
        call.end();
      },
    };
    this.server.addService(raftServiceDefinition, open.forMembersOnly(service));
    closing.push(() => this.server.forceShutdown());
  }

  listen(credentials = ServerCredentials.createInsecure()): Promise<string> {
    return new Promise((resolve, reject) => {
      this.server.bindAsync('127.0.0.1:0', credentials, (error, port) =>
        error === null ? resolve(`127.0.0.1:${port}`) : reject(error),
      );
    });
  }
}

function connect(from: MemberAuthenticator, address: string): RaftClient {
  const client = from.connect(RaftClient, address, { 'grpc.use_local_subchannel_pool': 1 });
  closing.push(() => (client as Client).close());
  return client;
}

/** 'answered', or the error that the caller receives. */
function call(client: RaftClient, method: 'Handshake' | 'Connect' | 'OfferSnapshot' | 'InstallSnapshot') {
  const options = { deadline: Date.now() + 10_000 };
  return new Promise<string>((resolve) => {
    const done = (error: { readonly details: string } | null): void => resolve(error?.details ?? 'answered');
    if (method === 'Connect') {
      const stream = client.Connect(new Metadata(), options);
      stream.on('error', done as never);
      stream.on('end', () => done(null));
      stream.resume();
    } else if (method === 'InstallSnapshot') {
      client.InstallSnapshot(new Metadata(), options, done).end();
    } else {
      client[method]({}, new Metadata(), options, done);
    }
  });
}
const METHODS = ['Handshake', 'Connect', 'OfferSnapshot', 'InstallSnapshot'] as const;
const callAll = async (client: RaftClient): Promise<string[]> =>
  [...new Set(await Promise.all(METHODS.map((method) => call(client, method))))].sort();

describe('a listener whose members know a secret', () => {
  it('answers members, and nobody else by any method', async () => {
    const listener = new Listener(authenticator({ secrets: () => [SECRET] }));
    const address = await listener.listen();
    expect(await callAll(connect(authenticator({ secrets: () => [SECRET] }), address))).toEqual(['answered']);
    expect(listener.reached).toBe(METHODS.length);
    expect(await callAll(connect(authenticator({}), address))).toEqual([
      expect.stringMatching(/for members of the cluster/),
    ]);
    expect(await callAll(connect(authenticator({ secrets: () => [Buffer.alloc(32, 8)] }), address))).toEqual([
      expect.stringMatching(/have different secrets/),
    ]);
    expect(listener.reached).toBe(METHODS.length);
  });

  it('connects in both directions with a member that was left out of a change of the secret', async () => {
    const changed = authenticator({ secrets: () => [Buffer.alloc(32, 8), SECRET] });
    const leftOut = authenticator({ secrets: () => [SECRET] });
    expect(await call(connect(leftOut, await new Listener(changed).listen()), 'Handshake')).toBe('answered');
    expect(await call(connect(changed, await new Listener(leftOut).listen()), 'Handshake')).toBe('answered');
  });

  it.each([
    [0, /^answered in version 1$/],
    [2, /uses protocol version 2, but this node uses version 1/],
  ])('reads a nonce without a version, and refuses a newer one: %i', async (protocolVersion, expected) => {
    const client = connect(
      authenticator({}),
      await new Listener(authenticator({ secrets: () => [SECRET] })).listen(),
    );
    const { path, requestSerialize, responseDeserialize } = raftServiceDefinition.Authenticate;
    const stream = client.makeBidiStreamRequest(path, requestSerialize, responseDeserialize);
    const answer = new Promise<string>((resolve) => {
      stream.on('data', (response: { protocolVersion: number }) =>
        resolve(`answered in version ${response.protocolVersion}`),
      );
      stream.on('error', (error: Error) => resolve(error.message));
    });
    stream.write({ nonce: Buffer.alloc(32), protocolVersion });
    expect(await answer).toMatch(expected);
  });

  describe('ends a call that waits for the proof', () => {
    async function member() {
      const address = await new Listener(authenticator({ secrets: () => [SECRET] })).listen();
      return connect(authenticator({ secrets: () => [SECRET] }), address);
    }
    const codeOf = (send: (done: (error: ServiceError | null) => void) => void) =>
      new Promise((resolve) => send((error) => resolve(error?.code ?? status.OK)));

    it('when its deadline passes', async () => {
      const client = await member();
      const code = await codeOf((done) =>
        client.Handshake({}, new Metadata(), { deadline: Date.now() }, done),
      );
      expect(code).toBe(status.DEADLINE_EXCEEDED);
      expect(await call(client, 'Handshake')).toBe('answered');
    });

    it('when it is cancelled', async () => {
      const client = await member();
      expect(await codeOf((done) => client.Handshake({}, new Metadata(), {}, done).cancel())).toBe(
        status.CANCELLED,
      );
      expect(await call(client, 'Handshake')).toBe('answered');
    });

    it('when its client is closed', async () => {
      const client = await member();
      const code = codeOf((done) => client.Handshake({}, new Metadata(), {}, done));
      (client as Client).close();
      expect(await code).toBe(status.UNAVAILABLE);
    });
  });

  it('is not trusted by a member if it does not know the secret itself', async () => {
    const impostor = new Listener(authenticator({}));
    const refused = await callAll(
      connect(authenticator({ secrets: () => [SECRET] }), await impostor.listen()),
    );
    expect(refused).toEqual([expect.stringMatching(/without --cluster-secret-file/)]);
    expect(impostor.reached).toBe(0);
  });

  it('answers members at every step of the replacement of the secret', async () => {
    const next = Buffer.alloc(32, 9);
    const steps = [[SECRET], [SECRET, next], [next, SECRET], [next]];
    for (const [at, own] of steps.entries()) {
      const address = await new Listener(authenticator({ secrets: () => own })).listen();
      for (const theirs of steps.slice(Math.max(0, at - 1), at + 2))
        expect(await callAll(connect(authenticator({ secrets: () => theirs }), address))).toEqual([
          'answered',
        ]);
    }
  });

  it('wants a new proof on a new connection, which the next call gives', async () => {
    const listener = new Listener(authenticator({ secrets: () => [SECRET] }));
    const client = connect(authenticator({ secrets: () => [SECRET] }), await listener.listen());
    expect(await call(client, 'Handshake')).toBe('answered');
    // As if the connection had closed and gRPC had opened another one.
    const peers = new Set<string>();
    const isMember = listener.authenticator.isMember.bind(listener.authenticator);
    listener.authenticator.isMember = (from) => {
      peers.add(from.getPeer());
      return isMember(from);
    };
    expect(await call(client, 'Handshake')).toBe('answered');
    for (const peer of peers) listener.authenticator.connectionClosed(peer);
    expect(await call(client, 'Handshake')).toMatch(/for members of the cluster/);
    expect(await call(client, 'Handshake')).toBe('answered');
  });
});

describe('a listener whose members have certificates', () => {
  it('answers those that name a member, and nobody else', async () => {
    const own = certificate('member');
    const listener = new Listener(authenticator({ certificate: own, memberNames: () => ['127.0.0.1'] }));
    const address = await listener.listen(own.serverCredentials());
    expect(await callAll(connect(authenticator({ certificate: own }), address))).toEqual(['answered']);
    expect(listener.reached).toBe(METHODS.length);
    for (const name of [undefined, 'ingest', 'expired', 'forged'] as const) {
      const refused = await callAll(connect(authenticator({ certificate: certificate(name) }), address));
      expect(refused, name).toEqual([expect.stringMatching(/for members of the cluster/)]);
    }
    expect(listener.reached).toBe(METHODS.length);
  });
});

describe('the names in a certificate', () => {
  const names = (subjectaltname: string | undefined, CN = 'common') =>
    certificateNames({ subjectaltname, subject: { CN } } as never);

  it('are those of the subject, without any that could forge another', () => {
    expect(names('DNS:A.example, IP Address:10.0.0.1, URI:spiffe://x/y')).toEqual([
      'a.example',
      '10.0.0.1',
      'spiffe://x/y',
    ]);
    expect(names('DNS:"a.example, DNS:b.example"')).not.toContain('b.example');
    expect(names(undefined)).toEqual(['common']);
    expect(certificateNames(undefined)).toEqual([]);
  });

  it('match a pattern for exactly one label', () => {
    expect(matchesName('*.logs', 'a.logs')).toBe(true);
    expect(matchesName('*.logs', 'a.b.logs')).toBe(false);
    expect(matchesName('*.logs', '.logs')).toBe(false);
    expect(matchesName('logs', 'logs')).toBe(true);
  });
});
