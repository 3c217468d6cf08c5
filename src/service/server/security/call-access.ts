/**
 * Finds out who makes a call, and whether that principal may. Without an access file, everybody may do everything.
 *
 * A call that a member forwards was checked there. This node then takes the principal from the member's header, and only from
 * a connection that is proved to be a member's.
 */
import type { Metadata } from '@grpc/grpc-js';
import type { Authenticator, Credentials } from '../../access/authenticator.js';
import { RateLimits } from '../../access/rate-limits.js';
import {
  isRole,
  ANYONE,
  type Permission,
  type Principal,
  requirePermission,
  type StreamLimits,
} from '../../access/roles.js';
import type { Clock, Timer } from '../../../shared/clock.js';
import { SextonError } from '../../../shared/errors.js';
import type { MemberId } from '../../../shared/ids.js';
import type { ConnectedCall, MemberAuthenticator } from '../../transport/member-authenticator.js';
import type { ServedMethod } from '../methods.js';

/** Marks a call that another member has forwarded. Such a call is never forwarded again. */
export const FORWARDED_KEY = 'sexton-forwarded-by';
/** For whom: `role name`. */
const PRINCIPAL_KEY = 'sexton-principal';
/** The tenants and name prefixes of that principal, as JSON. Absent: it has no limits. */
const LIMITS_KEY = 'sexton-limits-bin';

export interface AccessedCall extends ConnectedCall {
  readonly metadata: Metadata;
}

/** A caller whose JWT has expired is noticed within this time. */
const CHECK_AGAIN_EVERY_MS = 30_000;

export interface CallAccessDeps {
  readonly clock: Clock;
  readonly memberAuthenticator: MemberAuthenticator;
  /** Undefined: access control is off. */
  readonly authenticator: Authenticator | undefined;
}

export class CallAccess {
  readonly #clock: Clock;
  readonly #memberAuthenticator: MemberAuthenticator;
  readonly #authenticator: Authenticator | undefined;
  readonly #rateLimits: RateLimits;

  constructor({ clock, memberAuthenticator, authenticator }: CallAccessDeps) {
    this.#clock = clock;
    this.#rateLimits = new RateLimits(clock);
    this.#memberAuthenticator = memberAuthenticator;
    this.#authenticator = authenticator;
  }

  /** Calls `check` whenever callers of open calls may have lost their access. Returns what ends that. */
  whenChanged(check: () => void): () => void {
    const authenticator = this.#authenticator;
    if (authenticator === undefined) return () => undefined;
    const unsubscribe = authenticator.onReplaced(check);
    const later = (): Timer =>
      this.#clock.setTimer(CHECK_AGAIN_EVERY_MS, () => {
        timer = later();
        check();
      });
    let timer = later();
    return () => {
      unsubscribe();
      timer.cancel();
    };
  }

  /** Throws or rejects with UNAUTHENTICATED or PERMISSION_DENIED. */
  admit(method: ServedMethod, call: AccessedCall): Principal | Promise<Principal> {
    if (call.metadata.get(FORWARDED_KEY).length > 0) return this.#forwarded(call);
    if (this.#authenticator === undefined) return ANYONE;
    const credentials = {
      certificateNames: this.#memberAuthenticator.certificateNames(call),
      certificateRefusal: this.#memberAuthenticator.certificateRefusal(call),
      authorization: call.metadata.get('authorization')[0]?.toString(),
    };
    return this.check(credentials, method.permission, method.name);
  }

  /** As {@link admit}, for a caller that does not use gRPC. `what`: for messages. */
  check(
    credentials: Credentials,
    permission: Permission | undefined,
    what: string,
  ): Principal | Promise<Principal> {
    if (this.#authenticator === undefined) return ANYONE;
    const principal = this.#authenticator.authenticate(credentials);
    if (principal instanceof Promise) return principal.then((found) => permitted(found, permission, what));
    return permitted(principal, permission, what);
  }

  /** Counts a call, or one change of many in a call. Throws TOO_MANY_REQUESTS. */
  count(principal: Principal): void {
    this.#rateLimits.count(principal);
  }

  /** Throws CREDENTIALS_EXPIRED: a member that has connected again proves itself on the new connection before its next call. */
  requireMember(call: ConnectedCall, what: string): void {
    if (!this.#memberAuthenticator.isMember(call))
      throw new SextonError('CREDENTIALS_EXPIRED', `'${what}' is for members of the cluster`);
  }

  #forwarded(call: AccessedCall): Principal {
    this.requireMember(call, FORWARDED_KEY);
    const [, role, name] = /^(\S+) (.*)$/.exec(String(call.metadata.get(PRINCIPAL_KEY)[0] ?? '')) ?? [];
    if (!isRole(role) || name === undefined) return ANYONE;
    const [limits] = call.metadata.get(LIMITS_KEY);
    return {
      name,
      role,
      streams: limits === undefined ? undefined : (JSON.parse(String(limits)) as StreamLimits),
    };
  }
}

export function setForwarding(metadata: Metadata, memberId: MemberId, principal: Principal): void {
  const { role, name, streams } = principal;
  metadata.set(FORWARDED_KEY, String(memberId));
  if (name !== undefined) metadata.set(PRINCIPAL_KEY, `${role} ${name}`);
  if (streams !== undefined) metadata.set(LIMITS_KEY, Buffer.from(limitsText(principal)));
}

/** Equal for two principals that may use the same streams. */
export function limitsText({ streams }: Principal): string {
  return JSON.stringify({ tenants: streams?.tenants, namePrefixes: streams?.namePrefixes });
}

function permitted(principal: Principal, permission: Permission | undefined, what: string): Principal {
  requirePermission(principal, permission, what);
  return principal;
}
