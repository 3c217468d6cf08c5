/** What a recipe for starting an object store consists of, and the credentials that the servers get. */
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';

/** Garage accepts only credentials of this form. */
export const ACCESS_KEY = `GK${'1'.repeat(24)}`;
export const SECRET_KEY = '2'.repeat(64);
export const AZURE_ACCOUNT = 'sexton';
export const AZURE_KEY = Buffer.from(SECRET_KEY).toString('base64');

export const CREDENTIALS = {
  AWS_ACCESS_KEY_ID: ACCESS_KEY,
  AWS_SECRET_ACCESS_KEY: SECRET_KEY,
  P_AZR_ACCOUNT: AZURE_ACCOUNT,
  P_AZR_ACCESS_KEY: AZURE_KEY,
};

export interface Place {
  /** Empty, and the working directory of the server. */
  readonly directory: string;
  /** The port of the API. */
  readonly port: number;
  /** Another free port on each call. */
  readonly morePort: () => number;
  /** Runs a program to its end in the directory, and returns its output. */
  readonly run: (program: string, ...args: string[]) => Promise<string>;
  /** Starts a program that the server needs. It ends with the server. */
  readonly start: (program: string, ...args: string[]) => void;
}

export interface Launch {
  readonly args: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  /** Runs once the port answers. */
  readonly setUp?: () => Promise<unknown>;
}

export interface ServerRecipe {
  readonly name: string;
  readonly program: string;
  readonly versionArgs: readonly string[];
  /** Finds the version, if the output has other numbers before it. */
  readonly versionPattern?: RegExp;
  readonly api: 's3' | 'azure';
  readonly runsOnlyByName?: true;
  /** For a server that accepts only its own. */
  readonly credentials?: Partial<typeof CREDENTIALS>;
  /** Of the endpoint. */
  readonly path?: string;
  readonly launch: (place: Place) => Promise<Launch> | Launch;
}

export const at = (port: number): string => `127.0.0.1:${port}`;

export async function folder(directory: string, name: string): Promise<string> {
  await mkdir(join(directory, name));
  return join(directory, name);
}
