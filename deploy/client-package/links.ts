/** The client package has only two pages of the manual, and has some files in other places than the repository. */
import { readdirSync } from 'node:fs';
import { posix } from 'node:path';

const EXAMPLES = readdirSync(new URL('../../docs/example', import.meta.url), {
  recursive: true,
  encoding: 'utf8',
}).filter((file) => /\.(ts|py|txt)$/.test(file));

/** Where the package has each page and example, by its path in the repository. */
export const DOCUMENTS: Readonly<Record<string, string>> = {
  'docs/client.md': 'README.md',
  'proto/INGEST_CLIENT.md': 'proto/INGEST_CLIENT.md',
  ...Object.fromEntries(EXAMPLES.map((file) => [`docs/example/${file}`, `example/${file}`])),
};

/** Adjusts the links of a page that is copied `from` the repository `to` the package. A link to a file that is not packed becomes text. */
export function withPackedLinks(markdown: string, from: string, to: string): string {
  const links = /\[([^\]]+)\]\((?!\w+:)([^)#\s]+)(#[^)]*)?\)/g;
  return markdown.replaceAll(links, (_link, text: string, path: string, anchor: string | undefined) => {
    const target = posix.join(posix.dirname(from), path);
    const packed = DOCUMENTS[target];
    if (packed === undefined) return `${text} (\`${target}\` in Sexton's repository)`;
    return `[${text}](${posix.relative(posix.dirname(to), packed)}${anchor ?? ''})`;
  });
}
