/**
 * Lets every socket of the `sexton` program use `nameLookups`. `fetch` and the libraries for cloud credentials, proxies and traces open
 * their own sockets, and `dns.lookup` is the only place that they all pass. The client library must never call this: its process
 * belongs to another program.
 */
import dns from 'node:dns';
import type { LookupFunction } from 'node:net';
import { nameLookups } from '../shared/name-lookups.js';

export function shareSocketLookups(): void {
  dns.lookup = new Proxy(dns.lookup, {
    // Sockets always pass options. Node handles the other forms of the call.
    apply: (original, self, args: Parameters<LookupFunction>): unknown =>
      Reflect.apply(args[1]?.hints === undefined ? original : lookUp, self, args),
  });
}

const lookUp: LookupFunction = (host, options, done) => {
  // An exception in the callback must not become a rejection.
  nameLookups.addressesOf(host, options).then(
    (found) => {
      if (options.all === true) process.nextTick(done, null, [...found]);
      else process.nextTick(done, null, found[0]?.address, found[0]?.family);
    },
    (error: unknown) => process.nextTick(done, error),
  );
};
