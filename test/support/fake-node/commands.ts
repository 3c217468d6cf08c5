/** Changes of the fake catalog. */
import { validateAgainst } from '../../../src/service/catalog/execute.js';
import { needsChoice } from '../../../src/service/catalog/streams/incarnations.js';
import type { Command, StreamRecord } from '../../../src/service/catalog/types.js';
import type {
  CallContext,
  CommandsApi,
  ProposeOptions,
  ProposeResult,
} from '../../../src/service/node/api/calls.js';
import { type ByNameDeps, proposeByName, withIncarnation } from '../../../src/service/node/calls/by-name.js';
import { SextonError } from '../../../src/shared/errors.js';
import { contextOf, type FakeNodeState } from './state.js';

export class FakeCommands implements CommandsApi {
  protected readonly node: FakeNodeState;

  constructor(node: FakeNodeState) {
    this.node = node;
  }

  propose(command: Command, options: ProposeOptions): Promise<ProposeResult> {
    if (!needsChoice(command)) return this.node.propose(command, options);
    this.node.check(command);
    const { signal, deadlineMs, span } = options;
    const deps: ByNameDeps = {
      read: () => Promise.resolve(this.node.reads),
      submit: (chosen, requestId) => this.node.propose(chosen, { signal, deadlineMs, span, requestId }),
    };
    return proposeByName(deps, command, options);
  }

  async validate(command: Command, context: CallContext): Promise<StreamRecord | undefined> {
    this.node.note('validate', { command, ...contextOf(context) });
    this.node.check(command);
    const chosen = needsChoice(command) ? await withIncarnation(this.node.reads, command) : command;
    const result = validateAgainst(this.node.catalog, chosen, this.node.clock.wallMs());
    if (result.ok) return result.stream;
    throw new SextonError(result.refusal.reason, result.refusal.message, {
      metadata: result.refusal.metadata,
    });
  }
}
