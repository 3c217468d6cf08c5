/**
 * The credentials of Parseable's nodes: from the environment, or from a file that may be replaced while the helper runs. Otherwise a new
 * password would make every node refuse the helper, and all purges would wait.
 */
import type { Credentials } from '../../addons/parseable/parseable-node.js';
import { systemClock } from '../../shared/clock.js';
import { parseVariables } from '../../shared/env-file.js';
import { invalidArgument } from '../../shared/errors.js';
import type { Logger } from '../../shared/logger.js';
import { decodeText } from '../../shared/user-file.js';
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
        const login = parseVariables(decodeText(content), (name) => /^P_(USERNAME|PASSWORD)$/.test(name));
        this.#current = credentialsOf(login, `in ${path}`);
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
