/** The TypeScript examples of a document: its fenced `ts` blocks. */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

export interface Example {
  /** Unique among all documents, and a valid file name: the document and the line of the block. */
  readonly name: string;
  readonly text: string;
}

/** `document`: relative to the repository. */
export function examplesIn(document: string): Example[] {
  const text = readFileSync(fileURLToPath(new URL(`../../../${document}`, import.meta.url)), 'utf8');
  return [...text.matchAll(/^```ts\n([\s\S]*?)^```$/gm)].map(({ index, 1: code = '' }) => ({
    name: `${document.replaceAll(/\W/g, '-')}-${text.slice(0, index).split('\n').length}`,
    text: code,
  }));
}

/** The first fenced `js` block of a document. */
export function firstProgramIn(document: string): string {
  const text = readFileSync(fileURLToPath(new URL(`../../../${document}`, import.meta.url)), 'utf8');
  const code = /^```js\n([\s\S]*?)^```$/m.exec(text)?.[1];
  if (code === undefined) throw new Error(`${document} has no program`);
  return code;
}
