/** Makes a client of the AWS SDK keep the rules of `IngestSession.guard`. */
import { invalidArgument } from '../../shared/errors.js';
import type { IngestSession } from '../ingest/ingest-session.js';
import type { Stream } from '../types.js';
import { CHECK, GuardedCommand, type GuardedCommandDeps } from './guarded-command.js';
import { kindOf } from './requests.js';
import type { Client, Command, Middleware, SendOptions } from './sdk.js';

/** A signature counts whole seconds, which shortens its validity by up to two. */
const UPLOAD_DEADLINE_MIN_MS = 3_000;

/** An `S3Client` or an `S3` of `@aws-sdk/client-s3`. */
export interface S3ClientLike {
  readonly config: object;
  readonly middlewareStack: object;
  send(command: never): unknown;
}

/** The options of {@link guardS3}. */
export interface GuardS3Options {
  /** Another name of the cluster's bucket that writes may use as their `Bucket`, such as an access point. */
  readonly bucketAlias?: string | undefined;
}

type Callback = (error: unknown, output?: unknown) => void;

/**
 * Returns a client that writes only to `stream`, and only while `session` allows it. It has the type and the settings of `s3`, and
 * shares its connections. `s3` is not changed, and can serve many streams at once.
 *
 * Every attempt of a request that can write runs in its own {@link IngestSession.guard}, stops at the guard's signal, and expires at the
 * store. It waits only for `maxUploads`, or for room on the link after a write of its stream has timed out. Reads and the abort of a
 * multipart upload need no guard, and do not wait. The abort fails with OUTCOME_UNKNOWN if the store does not answer within a minute.
 *
 * A write rejects with:
 * - the errors of `guard`, such as STREAM_NOT_FOUND. Only OUTCOME_UNKNOWN is retried first, until the write has had three attempts
 *   more than the client's `maxAttempts`;
 * - TOO_MANY_REQUESTS if 100,000 writes of the session wait already;
 * - INVALID_ARGUMENT, before anything is sent: the bucket is not the cluster's, the key is not below the stream's prefix, the body is
 *   a stream (use `Upload` of `@aws-sdk/lib-storage`), or the request cannot be presigned with Signature Version 4;
 * - {@link UploadNotApplied} if every attempt was certainly refused. Its `cause` is the SDK's error;
 * - otherwise the SDK's error.
 */
export function guardS3<S3 extends S3ClientLike>(
  session: IngestSession,
  stream: Stream,
  s3: S3,
  { bucketAlias }: GuardS3Options = {},
): S3 {
  requireUsable(session, stream, s3);
  const client = s3 as unknown as Client;
  const middlewareStack = client.middlewareStack.clone();
  if (middlewareStack.remove(CHECK.name))
    throw invalidArgument('s3', 'is guarded already; pass the original client to guardS3');
  middlewareStack.add(refuseWrites, CHECK);

  const guarded = Object.create(s3) as S3;
  const deps: GuardedCommandDeps = {
    session,
    stream,
    bucketAlias,
    config: client.config,
    send: (command, options) => client.send.call(guarded, command, options),
  };
  // The methods of `S3`, the paginators and lib-storage all call this.
  const send = (command: Command, second?: SendOptions | Callback, third?: Callback): unknown => {
    const [options, callback] = typeof second === 'function' ? [{}, second] : [second ?? {}, third];
    const output = new GuardedCommand(deps, options).send(command);
    if (callback === undefined) return output;
    output.then((value) => callback(null, value), callback);
    return undefined;
  };
  // The connections belong to `s3`, and other streams may be using them.
  const destroy = (): void => undefined;
  return Object.assign(guarded, { middlewareStack, send, destroy });
}

/** `getSignedUrl` runs the client's middleware without `send`. Nothing could stop a write to the URL that it returns. */
const refuseWrites: Middleware = (next) => async (args) => {
  if (kindOf(args.request) !== 'write') return next(args);
  throw invalidArgument(
    'command',
    'a guarded client writes only through send, and cannot presign a URL for a write',
  );
};

/** The types rule most of this out, but not in JavaScript. */
function requireUsable(
  session?: Partial<IngestSession>,
  stream?: Partial<Stream>,
  s3?: Partial<S3ClientLike>,
): void {
  const deadlineMs = session?.uploadDeadlineMs;
  if (deadlineMs === undefined) throw invalidArgument('session', 'must be the result of openIngestSession');
  if (deadlineMs < UPLOAD_DEADLINE_MIN_MS)
    throw invalidArgument(
      'uploadDeadlineMs',
      `is ${deadlineMs}, but guardS3 needs at least ${UPLOAD_DEADLINE_MIN_MS}`,
    );
  if (typeof stream?.prefix !== 'string')
    throw invalidArgument('stream', 'must be a stream; lookUp returns undefined if no such stream is ACTIVE');
  if (s3?.middlewareStack === undefined)
    throw invalidArgument('s3', 'must be a client of @aws-sdk/client-s3');
}
