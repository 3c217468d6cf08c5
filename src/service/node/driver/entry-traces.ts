/**
 * Continues the trace of a write on every member that appends its entry. It exists only where tracing is on.
 *
 * The context is not part of the entry, which would replicate it, sync it and keep it. The leader remembers it in memory, and sends
 * it just before each append request that carries the entry. A member that does not trace ignores it.
 * A lost context costs a span and nothing else.
 */
import type { Entry, MemberId } from '../../raft/types.js';
import { isSampled, type Span, type Tracer } from '../../../shared/tracing.js';
import type { EntryTrace, Transport } from '../../transport/transport.js';

/** A member that lags by more entries may append them without spans. */
export const ENTRY_TRACES_MAX = 4_096;

export class EntryTraces {
  readonly #tracer: Tracer;
  readonly #memberId: MemberId;
  /** By the index modulo the limit: a later entry takes the place of an earlier one. */
  readonly #slots = new Map<number, EntryTrace>();

  constructor(tracer: Tracer, memberId: MemberId) {
    this.#tracer = tracer;
    this.#memberId = memberId;
  }

  remember(trace: EntryTrace): void {
    if (isSampled(trace.traceparent)) this.#slots.set(trace.index % ENTRY_TRACES_MAX, trace);
  }

  /** Like `transport`, but the contexts of its entries precede each append request. */
  sendingWith(transport: Pick<Transport, 'send'>): Pick<Transport, 'send'> {
    return {
      send: (to, item) => {
        if (item.kind === 'message' && item.message.kind === 'appendRequest') {
          for (const trace of this.#of(item.message.entries)) transport.send(to, { kind: 'trace', trace });
        }
        transport.send(to, item);
      },
    };
  }

  /** Begins a span for each traced entry. The caller ends them when the entries are durable. */
  startAppends(entries: readonly Entry[]): Span[] {
    return this.#of(entries).map(({ index, term, traceparent }) => {
      const attributes = {
        'sexton.member': this.#memberId,
        'sexton.raft.index': index,
        'sexton.raft.term': term,
      };
      return this.#tracer.start('sexton.append', { attributes }, traceparent);
    });
  }

  #of(entries: readonly Entry[]): EntryTrace[] {
    return entries.flatMap(({ index, term }) => {
      const trace = this.#slots.get(index % ENTRY_TRACES_MAX);
      return trace?.index === index && trace.term === term ? trace : [];
    });
  }
}
