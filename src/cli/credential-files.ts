/**
 * The SDKs of AWS and Azure read their credential files themselves, and have no option for how. If such a file hangs, each new attempt
 * would take another thread, and the AWS SDK reads its web identity token on the event loop. This file therefore replaces the two
 * functions that they call, for those paths only. The client library must never use it: its process belongs to another program.
 */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { systemClock } from '../shared/clock.js';
import { threadShares } from '../shared/thread-share.js';

const PATH_VARIABLES = [
  'AWS_SHARED_CREDENTIALS_FILE',
  'AWS_CONFIG_FILE',
  'AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE',
  'AZURE_FEDERATED_TOKEN_FILE',
  'AZURE_CLIENT_CERTIFICATE_PATH',
];
const DEFAULT_FOLDERS = /\/\.(aws|azure)\//;
const READ_TOKEN_EVERY_MS = 1_000;

/** Call it before an SDK is loaded. */
export function shareCredentialReads(env: NodeJS.ProcessEnv): void {
  const share = threadShares.storeCredentials;
  // The AWS SDK replaces a leading `~` with the home directory.
  const endings = PATH_VARIABLES.flatMap((name) => env[name]?.replace(/^~/, '') || []);
  const isCredential = (path: unknown): boolean =>
    typeof path === 'string' && (DEFAULT_FOLDERS.test(path) || endings.some((each) => path.endsWith(each)));
  const { readFile } = fs.promises;
  // The AWS SDK takes a file that it cannot read for an empty one, and tries the next source, which may be another identity.
  // A read is therefore never refused. It joins the read of the same file that is already running.
  const running = new Map<string, Promise<unknown>>();
  fs.promises.readFile = new Proxy(readFile, {
    apply(original, _self, args: Parameters<typeof readFile>): Promise<unknown> {
      if (!isCredential(args[0])) return original(...args);
      const key = JSON.stringify(args);
      const read = running.get(key) ?? share.run(() => original(...args)).finally(() => running.delete(key));
      running.set(key, read);
      return read;
    },
  });
  const tokenPath = env['AWS_WEB_IDENTITY_TOKEN_FILE'] ?? '';
  if (tokenPath !== '') {
    const token = latestOf(() => share.run(() => readFile(tokenPath, 'ascii')));
    fs.readFileSync = new Proxy(fs.readFileSync, {
      apply: (original, _self, args: Parameters<typeof fs.readFileSync>): unknown =>
        args[0] === tokenPath ? token() : original(...args),
    });
  }
  syncBuiltinESMExports();
}

/** Repeats `read` in the background. The function returns or throws what the last finished read did. */
function latestOf(read: () => Promise<string>): () => string {
  let latest: string | Error = new Error('the read of AWS_WEB_IDENTITY_TOKEN_FILE has no answer yet');
  async function repeat(): Promise<void> {
    latest = await read().catch((error: unknown) => error as Error);
    systemClock.setTimer(READ_TOKEN_EVERY_MS, () => void repeat());
  }
  void repeat();
  return () => {
    if (typeof latest !== 'string') throw latest;
    return latest;
  };
}
