/**
 * Puts many mutants into one build (mutant schemata: Untch, Offutt and Harrold, 1993). A function that mutants edit gets one body
 * for each of them beside its own, and a global variable selects the body. One warm thread can then hunt them all. A build and a
 * cold thread for each mutant cost three times as much.
 */
import { transform } from 'esbuild';
import { readFileSync } from 'node:fs';
import { parseAst } from 'vitest/node';
import { packagePath } from '../../../src/shared/package-path.js';
import { ACTIVE_MUTANT, mutatedSources, type Mutant, type Sources } from './mutant.js';

export interface Switches {
  readonly sources: Sources;
  /** The mutants that have a switch. The others edit something outside of function bodies, and need their own build. */
  readonly mutants: ReadonlySet<Mutant>;
}

/** The text of a module, in order. */
type Pieces = readonly { readonly kind: 'block' | 'expression' | 'outside'; readonly text: string }[];

interface SyntaxNode {
  readonly type: string;
  readonly start: number;
  readonly end: number;
}

interface EditedFile {
  readonly original: Pieces;
  readonly versions: Map<Mutant, Pieces>;
}

const FUNCTIONS = new Set<unknown>(['FunctionDeclaration', 'FunctionExpression', 'ArrowFunctionExpression']);

export async function switchesFor(all: readonly Mutant[]): Promise<Switches> {
  const files = new Map<string, EditedFile>();
  const mutants = new Set(all);
  for (const mutant of all) {
    for (const [name, source] of mutatedSources(mutant)) {
      const file = files.get(name) ?? {
        original: await piecesOf(readFileSync(packagePath(name), 'utf8')),
        versions: new Map<Mutant, Pieces>(),
      };
      files.set(name, file);
      const pieces = await piecesOf(source);
      if (outline(pieces) === outline(file.original)) file.versions.set(mutant, pieces);
      else mutants.delete(mutant);
    }
  }
  return { sources: new Map([...files].map(([name, file]) => [name, withSwitches(file)])), mutants };
}

function withSwitches({ original, versions }: EditedFile): string {
  const texts = original.map(({ kind, text }, at) => {
    let switched = text;
    for (const [{ name }, pieces] of versions) {
      const mutated = pieces[at]?.text;
      if (mutated === text) continue;
      const isActive = `globalThis.${ACTIVE_MUTANT} === ${JSON.stringify(name)}`;
      switched =
        kind === 'block'
          ? `{ if (${isActive}) ${mutated} else ${switched} }`
          : `(${isActive} ? (${mutated}) : (${switched}))`;
    }
    return switched;
  });
  return texts.join('');
}

function outline(pieces: Pieces): string {
  return pieces.map(({ kind, text }) => (kind === 'outside' ? text : kind)).join('\0');
}

async function piecesOf(source: string): Promise<Pieces> {
  const { code } = await transform(source, {
    loader: 'ts',
    // Keeps an import whose last use a mutant removes.
    tsconfigRaw: { compilerOptions: { verbatimModuleSyntax: true } },
  });
  const pieces: Pieces[number][] = [];
  let from = 0;
  // oxlint-disable-next-line typescript/no-deprecated -- vitest does not export its successor.
  for (const { type, start, end } of outermostBodies(parseAst(code)).sort((a, b) => a.start - b.start)) {
    pieces.push(
      { kind: 'outside', text: code.slice(from, start) },
      { kind: type === 'BlockStatement' ? 'block' : 'expression', text: code.slice(start, end) },
    );
    from = end;
  }
  return [...pieces, { kind: 'outside', text: code.slice(from) }];
}

function outermostBodies(node: unknown): SyntaxNode[] {
  if (typeof node !== 'object' || node === null) return [];
  if ('type' in node && FUNCTIONS.has(node.type) && 'body' in node) return [node.body as SyntaxNode];
  return Object.values(node).flatMap(outermostBodies);
}
