/**
 * Protobuf and the formats on disk write 0 or '' for a value that is absent. Inside the program such a value is
 * `undefined`, and the compiler makes every reader handle it. Encoders convert it back with `?? 0` and `?? ''`.
 */

export function unlessZero<Value extends number>(value: Value | undefined): Value | undefined {
  return value === 0 ? undefined : value;
}

export function unlessEmpty(text: string | undefined): string | undefined {
  return text === '' ? undefined : text;
}

/** The later of two times that may be absent. */
export function laterOf(aMs: number | undefined, bMs: number | undefined): number | undefined {
  return aMs === undefined || bMs === undefined ? (aMs ?? bMs) : Math.max(aMs, bMs);
}
