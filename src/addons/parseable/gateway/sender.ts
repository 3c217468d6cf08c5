/** Who has sent a request that Parseable has permitted, in words for people. It gives no rights: see `shared/vocabulary/deleter.ts`. */
import type { IncomingHttpHeaders } from 'node:http';
import { isIP } from 'node:net';
import { userLogin } from '../../../shared/vocabulary/deleter.js';
import { FIREHOSE_HEADER } from './route.js';

const BASIC = 'Basic ';
/** The catalog takes 256 bytes, including two addresses. */
const USER_CHARACTERS_MAX = 32;
const ADDRESS_CHARACTERS_MAX = 45;
const UNPRINTABLE = /\p{C}/gu;

/** `headers`: after the gateway has added the address of its client to X-Forwarded-For. */
export function senderOf(headers: IncomingHttpHeaders): string {
  const [own, claimed] = String(headers['x-forwarded-for']).split(',').slice(-2).reverse().map(addressOf);
  const place =
    own === undefined ? '' : ` at ${own}${claimed === undefined ? '' : `, forwarded for ${claimed}`}`;
  return loginOf(headers) + place;
}

function addressOf(entry: string): string | undefined {
  const address = entry.trim().replace(/^::ffff:(?=\d+\.)/, '');
  return address.length <= ADDRESS_CHARACTERS_MAX && isIP(address) !== 0 ? address : undefined;
}

/** A name counts only if Parseable has checked its password. Parseable prefers the other logins, and does not say whose a session is. */
function loginOf(headers: IncomingHttpHeaders): string {
  const { authorization = '' } = headers;
  if (headers[FIREHOSE_HEADER] !== undefined) return 'a Firehose client';
  if (headers['x-api-key'] !== undefined || /^bearer /i.test(authorization)) return 'an API key';
  const user = basicUserOf(authorization);
  if (user !== undefined) return userLogin(user);
  return authorization === '' ? 'a console session' : 'an unknown login';
}

/** Parseable skips a header that is not encoded exactly, and checks the cookie instead. Node would decode it. */
function basicUserOf(authorization: string): string | undefined {
  if (!authorization.startsWith(BASIC)) return undefined;
  const encoded = authorization.slice(BASIC.length);
  const login = Buffer.from(encoded, 'base64').toString();
  if (login === '' || Buffer.from(login).toString('base64') !== encoded) return undefined;
  const [user = ''] = login.split(':', 1);
  const name = user.trim();
  const shown = name.slice(0, USER_CHARACTERS_MAX).replace(UNPRINTABLE, '?');
  return name.length > USER_CHARACTERS_MAX ? `${shown}…` : shown;
}
