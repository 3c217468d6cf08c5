/** The client package has only two pages of the manual, and has some files in other places than the repository. */
import { posix } from 'node:path';

/** Where the package has each page and example, by its path in the repository. */
export const DOCUMENTS: Readonly<Record<string, string>> = {
  'docs/client.md': 'README.md',
  'proto/INGEST_CLIENT.md': 'proto/INGEST_CLIENT.md',
  'docs/example/ingest-node.ts': 'example/ingest-node.ts',
  'docs/example/ingest_node.py': 'example/ingest_node.py',
  'docs/example/requirements.txt': 'example/requirements.txt',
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
