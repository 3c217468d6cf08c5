/** Chooses the archive for each processor. One that was given with --program stays in use; otherwise it is the running program. */
import { copyFileSync, existsSync, mkdirSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { ownArchive } from '../archive/own-archive.js';
import { isArch, type ProgramArchive } from '../archive/program.js';
import { readArchive } from '../archive/read-archive.js';

const FOLDER = 'program';

export class Programs {
  readonly #folder: string;
  readonly #given: readonly string[];
  readonly #say: (line: string) => void;
  readonly #byArch = new Map<string, ProgramArchive>();
  /** What the operator must know about the choice. */
  readonly notes: string[] = [];

  /** `given`: the values of --program. */
  constructor(directory: string, given: readonly string[], say: (line: string) => void) {
    this.#say = say;
    this.#folder = join(directory, FOLDER);
    this.#given = given.map((path) => resolve(path));
  }

  /** The archives that exist for these processors. */
  async find(architectures: readonly string[]): Promise<readonly ProgramArchive[]> {
    if (this.#byArch.size === 0)
      for (const archive of await Promise.all(this.#given.map(readArchive))) {
        this.#byArch.set(archive.arch, archive);
        if (!architectures.includes(archive.arch))
          this.notes.push(`No host that answers has the processor of ${archive.path}.`);
      }
    for (const arch of new Set(architectures)) {
      const archive = this.#byArch.get(arch) ?? (await this.#kept(arch)) ?? (await this.#own(arch));
      if (archive !== undefined) this.#byArch.set(arch, archive);
    }
    return [...this.#byArch.values()];
  }

  get(arch: string): ProgramArchive | undefined {
    return this.#byArch.get(arch);
  }

  /** Without the copy, the next run would send another program. Call it before the first change. */
  keepGiven(): void {
    for (const { arch, path } of this.#byArch.values().filter((each) => this.#given.includes(each.path))) {
      mkdirSync(this.#folder, { recursive: true });
      const partial = join(this.#folder, '.partial');
      copyFileSync(path, partial);
      renameSync(partial, this.#keptPath(arch));
    }
  }

  #keptPath(arch: string): string {
    return join(this.#folder, `given-${arch}.tar.gz`);
  }

  async #kept(arch: string): Promise<ProgramArchive | undefined> {
    const path = this.#keptPath(arch);
    if (!isArch(arch) || !existsSync(path)) return undefined;
    const archive = await readArchive(path);
    this.notes.push(
      `The hosts keep Sexton ${archive.version} from an earlier --program. To send the program that you run instead, remove ${path}.`,
    );
    return archive;
  }

  async #own(arch: string): Promise<ProgramArchive | undefined> {
    if (arch !== process.arch) return undefined;
    const folder = join(this.#folder, 'own');
    mkdirSync(folder, { recursive: true });
    this.#say('pack this program for the hosts');
    const archive = await ownArchive(folder);
    for (const name of readdirSync(folder).filter((each) => each.endsWith('.tar.gz')))
      if (join(folder, name) !== archive.path) rmSync(join(folder, name));
    return archive;
  }
}
