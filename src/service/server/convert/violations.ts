/**
 * Collects everything that is wrong with a request, so that the caller can fix it in one step (AIP-193,
 * google.rpc.BadRequest). Field names are spelled as in the proto files.
 */
import { type FieldViolation, SextonError } from '../../../shared/errors.js';

export class Violations {
  readonly #found: FieldViolation[] = [];

  /** `description` continues a sentence that starts with the field: `must not be negative`. */
  add(field: string, description: string): void {
    this.#found.push({ field, description });
  }

  addAll(violations: readonly FieldViolation[]): void {
    this.#found.push(...violations);
  }

  get isEmpty(): boolean {
    return this.#found.length === 0;
  }

  /** Throws INVALID_ARGUMENT with everything found. */
  throwIfAny(): void {
    if (this.#found.length === 0) return;
    const text = this.#found.map(({ field, description }) => `${field} ${description}`).join('; ');
    throw new SextonError('INVALID_ARGUMENT', text, { violations: this.#found });
  }
}
