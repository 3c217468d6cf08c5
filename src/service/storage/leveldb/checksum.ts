/**
 * LevelDB stores masked CRC-32C values (util/crc32c.h): rotated right by 15 bits, plus a constant. A plain CRC over bytes
 * that contain CRCs would be weak.
 */
import { crc32c } from 'node:zlib';

const MASK_DELTA = 0xa282ead8;

export function maskedChecksum(bytes: Uint8Array): number {
  const crc = crc32c(bytes);
  return (((crc >>> 15) | (crc << 17)) + MASK_DELTA) >>> 0;
}
