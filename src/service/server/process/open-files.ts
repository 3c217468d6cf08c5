/**
 * How many files and sockets this process may open, and how the listeners share them. Node has already raised
 * the soft limit to the hard limit, so only the program that starts the process can allow more.
 */
import { readFileSync } from 'node:fs';

/** With fewer, a node works but serves only a few clients. */
const COMFORTABLE = 1_024;
/** For Node itself, the database, the store and the other members: 28 when idle, more during a purge. */
const OWN_MIN = 64;
const GRPC_CONNECTIONS_MAX = 10_000;
const HTTP_CONNECTIONS_MAX = 256;

export interface ConnectionShares {
  readonly grpc: number;
  readonly http: number;
}

/** Undefined if the system does not report it: only Linux has this file. */
export function openFilesMax(limits: () => string = readLimits): number | undefined {
  try {
    const soft = /^Max open files\s+(\d+)/m.exec(limits())?.[1];
    return soft === undefined ? undefined : Number(soft);
  } catch {
    return undefined;
  }
}

function readLimits(): string {
  return readFileSync('/proc/self/limits', 'utf8');
}

export function connectionShares(filesMax: number | undefined): ConnectionShares {
  if (filesMax === undefined) return { grpc: GRPC_CONNECTIONS_MAX, http: HTTP_CONNECTIONS_MAX };
  const left = Math.max(16, filesMax - Math.max(OWN_MIN, Math.ceil(filesMax / 2)));
  const http = Math.min(HTTP_CONNECTIONS_MAX, Math.floor(left / 4));
  return { grpc: Math.min(GRPC_CONNECTIONS_MAX, left - http), http };
}

/** The warning about a low limit at start. Undefined: the limit is high enough. */
export function lowLimitWarning(filesMax: number | undefined): string | undefined {
  if (filesMax === undefined || filesMax >= COMFORTABLE) return undefined;
  const { grpc } = connectionShares(filesMax);
  return (
    `this process may open only ${filesMax} files and sockets, which leaves room for ${grpc} gRPC connections; ` +
    `raise the limit to ${COMFORTABLE} or more (ulimit -n, LimitNOFILE= of systemd, --ulimit nofile= of containers)`
  );
}
