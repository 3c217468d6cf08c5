/**
 * Opens all gRPC connections of Sexton, and describes the errors of calls that failed.
 *
 * Connections never use a proxy. By default gRPC would send everything, even loopback traffic, to the proxy
 * in `http_proxy`, `https_proxy` or `grpc_proxy`. Those variables are meant for package managers and
 * browsers. Members of a cluster connect directly; if they depended on a proxy, its failure would disconnect
 * all of them from each other.
 */
import { isIP } from 'node:net';
import { checkServerIdentity } from 'node:tls';
import {
  type ChannelOptions,
  type Client,
  credentials,
  type Interceptor,
  status,
  type VerifyOptions,
} from '@grpc/grpc-js';
import type { CertificateFiles } from './certificate-files.js';
import { CONNECT_TIMEOUT_MS, ConnectAttempts } from './connect-timeout.js';
import type { ClientConstructor } from './proto.js';
import { hostOf } from '../shared/host-port.js';

/** How both sides of a connection know each other. */
export interface ConnectionSecurity {
  /** Default: plain text. */
  readonly certificates?: CertificateFiles | undefined;
  /** The handshake carries the mark of `member-credentials.ts`. */
  readonly isMember?: boolean;
  /** The port that is higher by this number is tried first. */
  readonly peerPortOffset?: number | undefined;
  /** What each call does before it is sent. */
  readonly interceptors?: readonly Interceptor[];
}

/**
 * Sent as the name of a server that has only an IP address. RFC 6066 allows no address there, and Node 26 refuses one, but the library
 * always sends the host of the target.
 */
const NAME_OF_ADDRESSES = 'ip-address.invalid';

/** `address`: `host:port`. Connects at the first call. */
export function openConnection<ClientType extends Client>(
  constructor: ClientConstructor<ClientType>,
  address: string,
  options: ChannelOptions,
  { certificates, isMember = false, peerPortOffset, interceptors = [] }: ConnectionSecurity = {},
  connectTimeoutMs = CONNECT_TIMEOUT_MS,
): ClientType {
  const ip = ipOf(address);
  const verify: VerifyOptions =
    ip === undefined
      ? {}
      : { checkServerIdentity: (_name, certificate) => checkServerIdentity(ip, certificate) };
  const servername = ip === undefined ? hostOf(address) : NAME_OF_ADDRESSES;
  const secure = isMember
    ? certificates?.memberCredentials(servername, verify)
    : certificates?.channelCredentials(verify);
  const attempts = new ConnectAttempts(connectTimeoutMs, peerPortOffset);
  const { target, options: limits } = attempts.settings(address);
  const client = new constructor(target, secure ?? credentials.createInsecure(), {
    ...options,
    ...limits,
    ...(ip === undefined ? {} : { 'grpc.ssl_target_name_override': NAME_OF_ADDRESSES }),
    'grpc.enable_http_proxy': 0,
    'grpc.enable_channelz': 0,
    interceptors: [...interceptors],
  });
  attempts.bind(client.getChannel());
  return client;
}

/** Undefined: the host is a name. */
function ipOf(address: string): string | undefined {
  const host = hostOf(address);
  return isIP(host) === 0 ? undefined : host;
}

/**
 * gRPC's description of a failed call, for people. Where the library wraps an error of the system, this
 * returns the system's text (`connect ECONNREFUSED 127.0.0.1:7401`). It is never empty, although the library
 * fills its texts from values that may be absent: "Last error: undefined".
 */
export function callErrorText(error: { readonly code: number; readonly details: string }): string {
  const { code, details } = error;
  const wrapped = /Last error: (?:Error: )?(.*?)\.? Resolution note:/s.exec(details)?.[1];
  const text = (wrapped ?? details).trim();
  if (wrapped?.includes('The operation was aborted')) return 'the connection was not established in time';
  if (wrapped?.startsWith('Failed to connect ('))
    return 'it closed the new connection; if it uses TLS, so must the caller';
  if (!['', 'undefined', 'null', 'AggregateError'].includes(text)) return text;
  return wrapped === undefined
    ? `the call ended with ${status[code] ?? `status ${code}`}`
    : 'the connection failed, and the system gave no reason';
}
