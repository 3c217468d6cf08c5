/**
 * The credentials of Parseable's nodes: from the environment, or from a file that may be replaced while the helper runs. Otherwise a new
 * password would make every node refuse the helper, and all purges would wait.
 */
import type { Credentials } from '../../parseable/parseable-node.js';
import { systemClock } from '../../shared/clock.js';
import { invalidArgument } from '../../shared/errors.js';
import type { Logger } from '../../shared/logger.js';
import { decodeText, requireUnicode } from '../../shared/user-file.js';
import { WatchedFiles } from '../../shared/watched-files.js';

type Variables = Readonly<Record<string, string | undefined>>;

export class ParseableCredentials implements Credentials {
  #current: Credentials = { username: '', password: '' };
  readonly #file: WatchedFiles | undefined;

  /** `path`: of --credentials-file. Undefined: `env` has the variables. Throws INVALID_ARGUMENT. */
  constructor(path: string | undefined, env: Variables, logger: Logger) {
    if (path === undefined) {
      this.#current = credentialsOf(env, 'in the environment');
      return;
    }
    this.#file = new WatchedFiles({
      name: 'the credentials file',
      subject: 'secret',
      paths: [{ field: '--credentials-file', path }],
      clock: systemClock,
      logger,
      accept: ([content = Buffer.alloc(0)]) => {
        this.#current = credentialsOf(parseLines(decodeText(content)), `in ${path}`);
      },
    });
  }

  get username(): string {
    return this.#current.username;
  }

  get password(): string {
    return this.#current.password;
  }

  /** Reads the file now. */
  async refresh(): Promise<void> {
    await this.#file?.refresh();
  }

  close(): void {
    this.#file?.close();
  }
}

function credentialsOf(from: Variables, where: string): Credentials {
  const take = (name: string): string => {
    const value = from[name] ?? '';
    if (value === '')
      throw invalidArgument(name, `is missing ${where}; set it to the value that Parseable's nodes run with`);
    return value;
  };
  return { username: take('P_USERNAME'), password: take('P_PASSWORD') };
}

/**
 * Parses the two variables from `NAME=value` lines, and ignores all other lines. As for a shell, systemd and Compose, a
 * line may begin with `export`, and one pair of quotes around the value is not a part of it.
 */
function parseLines(text: string): Variables {
  const found: Record<string, string> = {};
  for (const [at, line] of text.split('\n').entries()) {
    const [, name, value = ''] = /^\s*(?:export\s+)?(P_USERNAME|P_PASSWORD)=(.*)$/.exec(line) ?? [];
    if (name === undefined) continue;
    requireUnicode(value, at + 1);
    found[name] = value.replace(/^(["'])(.*)\1\s*$/, '$2');
  }
  return found;
}
