/** Turns the failure to open a listener into an error that an operator can act on. */
import { errorText } from './error-text.js';
import { FatalError } from './fatal.js';
import { fileLimitAdvice } from './file-limit-error.js';

/** gRPC passes on only the text of an error, and for a name that does not resolve it has words of its own. */
export function isAddressMissing(cause: unknown): boolean {
  return /EADDRNOTAVAIL|getaddrinfo E|Name resolution failed|No addresses resolved/.test(errorText(cause));
}

/**
 * `what`: `gRPC` or `HTTP`. `flag`: the option that sets the address. An address may appear later, as that of a VPN does during a
 * boot. It therefore gets the status of a busy port, after which a supervisor tries again.
 */
export function bindError(what: string, flag: string, address: string, cause: unknown): FatalError {
  const text = errorText(cause);
  if (text.includes('EADDRINUSE')) {
    return new FatalError(
      'PORT_IN_USE',
      `cannot listen for ${what} on ${address}: this port is in use. Stop the program that uses it (see 'lsof -nP -iTCP -sTCP:LISTEN'), or choose another address with ${flag}`,
      { cause },
    );
  }
  const isMissing = isAddressMissing(cause);
  const advice = isMissing
    ? 'this machine does not have that address now: correct it, or start again when it is there'
    : fileLimitAdvice(cause);
  const more = advice === undefined ? '' : `; ${advice}`;
  return new FatalError(
    isMissing ? 'PORT_IN_USE' : 'CONFIG',
    `cannot listen for ${what} on ${address} (${flag}): ${text}${more}`,
    { cause },
  );
}
