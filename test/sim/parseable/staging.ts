/**
 * The disk of an ingest node. It survives the processes of the node. Only a delete of the node itself empties the directory of
 * a stream.
 */
import type { StagedEvent } from './incarnations.js';
import { minuteFolder } from './layout.js';

export interface ParquetFile {
  /** The key below the prefix of the stream. */
  readonly name: string;
  readonly events: readonly StagedEvent[];
}

interface Directory {
  /** By the folder of their minute. */
  readonly events: Map<string, StagedEvent[]>;
  readonly files: Map<string, ParquetFile>;
}

export class Staging {
  readonly #directories = new Map<string, Directory>();
  readonly #id: string;
  #files = 0;

  constructor(id: string) {
    this.#id = id;
  }

  /** `wallMs`: the time of the node's clock. */
  add(stream: string, event: StagedEvent, wallMs: number): void {
    const { events } = this.#directory(stream);
    const folder = minuteFolder(wallMs);
    events.set(folder, [...(events.get(folder) ?? []), event]);
  }

  /** Writes the staged events to one parquet file for each minute. */
  convert(stream: string): void {
    const directory = this.#directories.get(stream);
    if (directory === undefined) return;
    for (const [folder, events] of directory.events) {
      const name = `${folder}${this.#id}.${String(++this.#files).padStart(6, '0')}.data.parquet`;
      directory.files.set(name, { name, events });
    }
    directory.events.clear();
  }

  files(stream: string): readonly ParquetFile[] {
    return [...(this.#directories.get(stream)?.files.values() ?? [])];
  }

  has(stream: string, file: ParquetFile): boolean {
    return this.#directories.get(stream)?.files.get(file.name) === file;
  }

  remove(stream: string, file: ParquetFile): void {
    if (this.has(stream, file)) this.#directories.get(stream)?.files.delete(file.name);
  }

  /** Returns the lost events. */
  removeAll(stream: string): readonly StagedEvent[] {
    const directory = this.#directories.get(stream);
    this.#directories.delete(stream);
    return directory === undefined ? [] : [...eventsIn(directory)];
  }

  /** All events that are not listed in the bucket yet. */
  *pending(): Generator<StagedEvent> {
    for (const directory of this.#directories.values()) yield* eventsIn(directory);
  }

  #directory(stream: string): Directory {
    const known = this.#directories.get(stream);
    if (known !== undefined) return known;
    const directory: Directory = { events: new Map(), files: new Map() };
    this.#directories.set(stream, directory);
    return directory;
  }
}

function* eventsIn({ events, files }: Directory): Generator<StagedEvent> {
  for (const ofMinute of events.values()) yield* ofMinute;
  for (const file of files.values()) yield* file.events;
}
