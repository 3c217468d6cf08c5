/** The value of `--alarm-webhook` or `--notice-webhook`: a URL, or a file that contains one. The URL is a secret, so no message quotes any part of it. */
import type { Clock } from '../../shared/clock.js';
import { invalidArgument } from '../../shared/errors.js';
import type { Logger } from '../../shared/logger.js';
import { FileProblem, linesOf } from '../../shared/user-file.js';
import { WatchedFiles } from '../../shared/watched-files.js';
import type { Topic } from './message.js';

const FILE = 'file:';

export class WebhookUrl {
  #current = '';
  readonly #file: WatchedFiles | undefined;

  /** Throws INVALID_ARGUMENT. */
  constructor(topic: Topic, setting: string, deps: { readonly clock: Clock; readonly logger: Logger }) {
    const field = `--${topic}-webhook`;
    if (!setting.startsWith(FILE)) {
      validateWebhookSetting(field, setting);
      this.#current = unwrapped(setting);
      return;
    }
    const path = setting.slice(FILE.length);
    // The errors about a file name its path.
    if (/https?:/i.test(path)) throw invalidArgument(field, "needs a path after 'file:', not a URL");
    this.#file = new WatchedFiles({
      ...deps,
      name: "the webhook's URL",
      subject: 'secret',
      paths: [{ field, path }],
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

/** Reads no file, which may exist only on the member's host. Throws INVALID_ARGUMENT. */
export function validateWebhookSetting(field: string, setting: string): void {
  const problem = setting.startsWith(FILE) ? undefined : problemOf(unwrapped(setting));
  if (problem !== undefined) throw invalidArgument(field, `${problem}; for a file, write file:PATH`);
}

function urlIn(content: Buffer): string {
  const [first, second] = linesOf(content);
  if (first === undefined || second !== undefined)
    throw new FileProblem('must have one line, with the URL and nothing else');
  const url = unwrapped(first.text);
  const problem = problemOf(url);
  if (problem !== undefined) throw new FileProblem(problem);
  return url;
}

/** Mails put angle brackets around a URL, and Docker keeps the quotes of an env file. */
function unwrapped(text: string): string {
  return text.trim().replace(/^(?:<(.*)>|"(.*)"|'(.*)')$/, '$1$2$3');
}

function problemOf(text: string): string | undefined {
  if (!/^https?:/i.test(text)) return 'must be a URL that begins with https:// or http://';
  if (/\s/.test(text)) return 'must be a URL without spaces, and without a comment after it';
  const url = URL.parse(text);
  if (url === null || url.hash.includes('@'))
    return 'must be a URL with a valid host and port, whose password has %23, %2F and %3F in place of #, / and ?';
  return undefined;
}
