/** What identifies a build of the program, together with the Node that runs it. An archive has it in `program.json`. */
import { tryDecode } from '../../../shared/try-decode.js';

export const ARCHES = ['x64', 'arm64'] as const;
/** The one top folder of every archive. */
export const TOP_FOLDER = 'sexton';
export const PROGRAM_FILE = 'program.json';

export interface Program {
  /** A hash of the names and contents of all other files, in hex. */
  readonly id: string;
  readonly version: string;
  /** The newest feature level that the program knows. */
  readonly featureLevel: number;
  readonly arch: (typeof ARCHES)[number];
}

export interface ProgramArchive extends Program {
  readonly path: string;
}

export function isArch(text: unknown): text is Program['arch'] {
  return ARCHES.some((arch) => arch === text);
}

/** Returns undefined for any other text. The id and the version become parts of paths, so their characters are limited. */
export function parseProgram(text: string): Program | undefined {
  const fields = tryDecode(() => JSON.parse(text) as Partial<Record<keyof Program, unknown>> | null);
  const { id, version, featureLevel, arch } = fields ?? {};
  if (typeof id !== 'string' || !/^[0-9a-f]{12,64}$/.test(id)) return undefined;
  if (typeof version !== 'string' || !/^\d+\.\d+\.\d+[\w.+-]{0,64}$/.test(version)) return undefined;
  if (typeof featureLevel !== 'number' || !Number.isSafeInteger(featureLevel) || !isArch(arch))
    return undefined;
  return { id, version, featureLevel, arch };
}
