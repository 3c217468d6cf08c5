/**
 * The result of decoding bytes from a peer. Bad frames are expected, because networks fail and versions
 * differ. They are therefore a value and not an exception. Nothing of a refused frame is used.
 */
export type Decoded<T> =
  | { readonly ok: true; readonly value: T }
  | {
      readonly ok: false;
      /** DATA_LOSS: a checksum does not match. INVALID_ARGUMENT: the bytes do not follow the schema. */
      readonly code: 'INVALID_ARGUMENT' | 'DATA_LOSS';
      readonly cause: string;
    };
