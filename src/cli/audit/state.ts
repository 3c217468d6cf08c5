/**
 * The position of an audit, in a small file. An interrupted audit resumes from it instead of starting over. The file is
 * written whole and renamed after everything up to its token has been printed. It is removed when the audit is
 * complete.
 */
import { access, constants, readFile, rename, rm, stat, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { errorText } from '../../shared/error-text.js';
import { invalidArgument } from '../../shared/errors.js';
import { tryDecode } from '../../shared/try-decode.js';
import { FILE_BYTES_MAX, requireReplaceable } from '../../shared/user-file.js';

/** The settings that the token belongs to. Resuming with other settings would mix two audits. */
export interface AuditSettings {
  readonly prefix: string;
  readonly minimumAgeMs: number;
  readonly includeUsage: boolean;
}

const VERSION = 1;

export class AuditState {
  readonly #file: string;
  readonly #settings: AuditSettings;
  #saved: string | undefined;

  constructor(file: string, settings: AuditSettings) {
    this.#file = file;
    this.#settings = settings;
  }

  /**
   * Returns the token to resume from, or undefined when there is no file. Throws INVALID_ARGUMENT if the file belongs to
   * another audit, cannot be read, or could not be written later.
   */
  async load(): Promise<string | undefined> {
    requireReplaceable('--resume', this.#file, 'name a regular file');
    let text: string;
    try {
      // A large file was named by mistake, and is not read.
      text = (await stat(this.#file)).size > FILE_BYTES_MAX ? '' : await readFile(this.#file, 'utf8');
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT')
        throw invalidArgument(
          '--resume',
          `cannot read ${this.#file}: ${errorText(error)}; correct its permissions, or name another file`,
        );
      // Report a directory that is not writable before hours of listing, not after them.
      await this.#orThrow(access(dirname(this.#file), constants.W_OK));
      return undefined;
    }
    const state = parse(text);
    if (state === undefined)
      throw invalidArgument(
        '--resume',
        `${this.#file} does not hold the state of an audit; name another file, or remove this one`,
      );
    const { prefix, minimumAgeMs, includeUsage } = this.#settings;
    if (
      state['prefix'] !== prefix ||
      state['minimumAgeMs'] !== minimumAgeMs ||
      state['includeUsage'] !== includeUsage
    )
      throw invalidArgument(
        '--resume',
        `${this.#file} belongs to an audit with other flags; use the same flags again, or remove the file`,
      );
    return String(state['resumeToken']);
  }

  async save(resumeToken: string): Promise<void> {
    if (resumeToken === '' || resumeToken === this.#saved) return;
    const text = JSON.stringify({ version: VERSION, ...this.#settings, resumeToken });
    const temporary = `${this.#file}.${process.pid}.tmp`;
    await this.#orThrow(writeFile(temporary, `${text}\n`));
    await this.#orThrow(rename(temporary, this.#file));
    this.#saved = resumeToken;
  }

  async remove(): Promise<void> {
    await rm(this.#file, { force: true });
  }

  async #orThrow(written: Promise<void>): Promise<void> {
    try {
      await written;
    } catch (error) {
      throw invalidArgument(
        '--resume',
        `cannot write ${this.#file}: ${errorText(error)}; name a file in a directory that is writable`,
      );
    }
  }
}

function parse(text: string): Readonly<Record<string, unknown>> | undefined {
  const state = tryDecode(() => JSON.parse(text) as Readonly<Record<string, unknown>> | null);
  return state?.['version'] === VERSION && typeof state['resumeToken'] === 'string' ? state : undefined;
}
