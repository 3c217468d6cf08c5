/** The file of `--ca-file`. It may be replaced while the helper or the gateway runs, for example when Parseable gets a new authority. */
import { systemClock } from '../../shared/clock.js';
import type { Logger } from '../../shared/logger.js';
import { parseCertificates } from '../../shared/pem-file.js';
import { WatchedFiles } from '../../shared/watched-files.js';

export interface CaFile {
  /** The last valid contents. */
  readonly pem: () => string;
  close(): void;
}

/** Throws INVALID_ARGUMENT. */
export function watchCaFile(path: string, logger: Logger): CaFile {
  let pem = '';
  const file = new WatchedFiles({
    name: 'the CA file',
    subject: 'certificate',
    paths: [{ field: '--ca-file', path }],
    clock: systemClock,
    logger,
    accept: ([content = Buffer.alloc(0)]) => {
      pem = parseCertificates(content).pem;
    },
  });
  return { pem: () => pem, close: () => file.close() };
}
