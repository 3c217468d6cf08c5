/** The one way from a validated request to the catalog, for every command of a caller. */
import type { Command, StreamRecord } from '../../catalog/types.js';
import type { Stream__Output } from '../../../generated/sexton/v1/Stream.js';
import type { CommandsApi, ProposeOptions, ProposeResult } from '../../node/api/calls.js';
import type { WriteRequest } from '../convert/common-fields.js';
import type { Caller } from '../grpc/call-scope.js';
import { toStream } from './messages.js';

/** The commands that record who asked. Request ids belong to that principal. */
type SignedCommand = WithBy<Command>;
type WithBy<Each> = Each extends unknown ? ('by' extends keyof Each ? Each : never) : never;

/** Proposes the write. With `validate_only` it only returns what would happen (AIP-163). */
export async function write(
  commands: CommandsApi,
  request: WriteRequest<SignedCommand>,
  caller: Caller,
): Promise<StreamRecord | undefined> {
  if (request.validateOnly) return commands.validate(signed(request.command, caller), caller);
  return (await propose(commands, request, caller)).stream;
}

/** Takes its place in the order of the log before it first waits. */
export function propose(
  commands: Pick<CommandsApi, 'propose'>,
  { command, requestId }: WriteRequest<SignedCommand>,
  caller: Caller,
): Promise<ProposeResult> {
  return commands.propose(signed(command, caller), new ProposalOfCall(caller, requestId));
}

/** The answer of a method that returns the stream that it changed. */
export function answerWith(record: StreamRecord | undefined): { readonly stream: Stream__Output | null } {
  return { stream: record === undefined ? null : toStream(record) };
}

function signed(command: SignedCommand, { principal: { name } }: Caller): Command {
  return name === undefined ? command : { ...command, by: name };
}

/** The signal is made only on demand: it costs as much as the rest of the call. An object literal with a getter would be slow too. */
class ProposalOfCall implements ProposeOptions {
  readonly #caller: Caller;
  readonly requestId: string | undefined;
  readonly deadlineMs: number;
  readonly span: Caller['span'];

  constructor(caller: Caller, requestId: string | undefined) {
    this.#caller = caller;
    this.requestId = requestId;
    this.deadlineMs = caller.deadlineMs;
    this.span = caller.span;
  }

  get signal(): AbortSignal {
    return this.#caller.signal;
  }
}
