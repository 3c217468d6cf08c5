/** The names of clusters. Each restore makes a new cluster, whose name ends in the next number: `logs-1`, `logs-2`. */

const NUMBER = /-(\d{1,15})$/;
/** A name has at most 64 characters. */
const STEM_LENGTH_MAX = 48;

export function stemOf(clusterId: string): string {
  return clusterId.replace(NUMBER, '').slice(0, STEM_LENGTH_MAX);
}

export function generationOf(clusterId: string): number {
  return Number(NUMBER.exec(clusterId)?.[1] ?? 1);
}

/** A name with the stem of `name`, and a higher number than all the given names have. */
export function nextName(name: string, used: readonly string[]): string {
  return `${stemOf(name)}-${Math.max(...[name, ...used].map(generationOf)) + 1}`;
}
