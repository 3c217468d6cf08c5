/**
 * Ends HTTP/2 sessions in an order that Node survives. Node ends a session in the middle of a read when it finds a GOAWAY there, and
 * a client that closes right after a call sends both in one packet.
 */
import type { ServerHttp2Session } from 'node:http2';

/** Node 22.24 aborts if a session is destroyed during a read that contains another call ("Assertion failed: onread->IsFunction()"). */
export function deferDestruction(session: ServerHttp2Session): void {
  const destroy = session.destroy.bind(session);
  let pending: NodeJS.Immediate | undefined;
  session.destroy = (error, code) => {
    pending ??= setImmediate(() => withoutStackTraces(() => destroy(error, code)));
  };
}

/** Node makes an error for each open call of a destroyed session, and drops it. Their stack traces would be the largest cost. */
function withoutStackTraces(work: () => void): void {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 0;
  try {
    work();
  } finally {
    Error.stackTraceLimit = stackTraceLimit;
  }
}

/**
 * Node 24.16 and others use freed memory if they read a call on a closed session whose GOAWAY is not sent yet (nodejs/node#64113).
 * The GOAWAY therefore goes first, and the session is closed one turn later, when Node has sent it.
 *
 * No call may begin after `onGoAway`: the GOAWAY tells the client that later calls were not executed.
 */
export function deferClose(session: ServerHttp2Session, onGoAway: () => void): void {
  const close = session.close.bind(session);
  let pending: NodeJS.Immediate | undefined;
  session.close = (callback) => {
    if (callback !== undefined) session.once('close', callback);
    pending ??= setImmediate(() => {
      if (session.destroyed) return;
      onGoAway();
      session.goaway();
      setImmediate(close);
    });
  };
}
