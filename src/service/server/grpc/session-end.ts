/**
 * Ends HTTP/2 sessions in an order that Node survives. Node ends a session in the middle of a read when it finds a GOAWAY there, and
 * a client that closes right after a call sends both in one packet.
 */
import type { ServerHttp2Session } from 'node:http2';

/**
 * Node can use freed memory if it reads a call on a closed session whose GOAWAY is not sent yet (nodejs/node#64113).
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
