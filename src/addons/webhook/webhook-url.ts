/** The value of `--alarm-webhook`: a URL, or a file that contains one. The URL is a secret, so no message quotes any part of it. */
import type { Clock } from '../../shared/clock.js';
import { invalidArgument } from '../../shared/errors.js';
import type { Logger } from '../../shared/logger.js';
import { FileProblem, linesOf } from '../../shared/user-file.js';
import { WatchedFiles } from '../../shared/watched-files.js';

const FIELD = '--alarm-webhook';
const FILE = 'file:';

export class WebhookUrl {
  #current = '';
  readonly #file: WatchedFiles | undefined;

  /** Throws INVALID_ARGUMENT. */
  constructor(setting: string, deps: { readonly clock: Clock; readonly logger: Logger }) {
    if (!setting.startsWith(FILE)) {
      const problem = problemOf(setting);
      if (problem !== undefined) throw invalidArgument(FIELD, `${problem}; for a file, write file:PATH`);
      this.#current = setting;
      return;
    }
    const path = setting.slice(FILE.length);
    // The errors about a file name its path.
    if (/https?:/i.test(path)) throw invalidArgument(FIELD, "needs a path after 'file:', not a URL");
    this.#file = new WatchedFiles({
      ...deps,
      name: "the webhook's URL",
      subject: 'secret',
      paths: [{ field: FIELD, path }],
      accept: ([content = Buffer.alloc(0)]) => (this.#current = urlIn(content)),
    });
  }

  get current(): string {
    return this.#current;
  }

  /** Why the file on disk is not the one in use. */
  get refusal(): string | undefined {
    return this.#file?.refusal;
  }

  close(): void {
    this.#file?.close();
  }
}

function urlIn(content: Buffer): string {
  const [first, second] = linesOf(content);
  if (first === undefined || second !== undefined)
    throw new FileProblem('must have one line, with the URL and nothing else');
  const problem = problemOf(first.text);
  if (problem !== undefined) throw new FileProblem(problem);
  return first.text;
}

function problemOf(text: string): string | undefined {
  const url = URL.parse(text);
  if (url?.protocol !== 'https:' && url?.protocol !== 'http:')
    return 'must be a URL that begins with https:// or http://';
  if (/\s/.test(text.trim())) return 'must be a URL without spaces, and without a comment after it';
  if (url.username !== '' || url.password !== '') return 'must be a URL without a user and a password';
  return undefined;
}
