/**
 * Ingest nodes of the real library with its defaults, each with its own client. They would show a wait that the imitation in Go
 * misses. Each line of input names a stream, which one node then creates and uploads to. The process ends with its input.
 */
import { randomUUID } from 'node:crypto';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import type * as Library from '../../../../src/client/index.js';
import { assertDefined } from '../../../../src/shared/assert.js';
import type { LibrarySettings, Report } from '../report.js';
import { Waits } from '../waits.js';

const REPORT_EVERY_MS = 200;
const UPLOAD_EVERY_MS = 1_000;
const NEW_STREAM_RETRY_MS = 200;
const CREATE_TIMEOUT_MS = 300_000;
/** The library relies on 97 % of its default TTL. */
const LEASE_MS = 29_100;

interface IngestNode {
  readonly nodeId: string;
  readonly client: Library.SextonClient;
  session: Library.IngestSession | undefined;
}

const settings = JSON.parse(assertDefined(process.argv[2], 'the settings are given')) as LibrarySettings;
const { SextonClient, SextonError } = (await import(settings.libraryUrl)) as typeof Library;
const nodes = Array.from({ length: settings.nodes }, (_, at): IngestNode => ({
  nodeId: `library-${at}`,
  client: new SextonClient(settings.client),
  session: undefined,
}));
const uploadWaits = new Waits();
const newStreamWaits = new Waits();
let counts: Record<string, number> = {};
let lostSessions = 0;
let newStreams = 0;

/** The object store is not measured. */
const upload = (): Promise<true> => Promise.resolve(true);

/** Repeats until there is a result. The library's errors are counted, and any other error ends the process. */
async function repeat<Result>(pauseMs: number, attempt: () => Promise<Result> | undefined): Promise<Result> {
  for (;;) {
    try {
      const result = await attempt();
      if (result !== undefined) return result;
    } catch (error) {
      if (!(error instanceof SextonError)) throw error;
      const what = `failed in the library: ${error.reason}`;
      counts[what] = (counts[what] ?? 0) + 1;
    }
    await sleep(pauseMs);
  }
}

async function openSession(node: IngestNode): Promise<Library.IngestSession> {
  const session = await node.client.openIngestSession({ nodeId: node.nodeId });
  node.session = session;
  void session.ended.then(() => {
    lostSessions += 1;
    node.session = undefined;
  });
  return session;
}

async function keepUploading(node: IngestNode): Promise<never> {
  const attempt = async (): Promise<true | undefined> => {
    const session = node.session ?? (await openSession(node));
    const stream = session.stream({ name: settings.streamName });
    return stream === undefined ? undefined : session.guard(stream, upload);
  };
  for (;;) {
    await uploadWaits.time(() => repeat(UPLOAD_EVERY_MS, attempt));
    await sleep(UPLOAD_EVERY_MS);
  }
}

async function uploadToNewStream(node: IngestNode, name: string): Promise<void> {
  const options = { requestId: randomUUID(), timeoutMs: CREATE_TIMEOUT_MS };
  const stream = await repeat(NEW_STREAM_RETRY_MS, () => node.client.createStream({ name }, options));
  await repeat(NEW_STREAM_RETRY_MS, () => node.session?.guard(stream, upload));
  newStreams += 1;
}

function renewedMs({ session }: IngestNode): number {
  const remainingMs = session?.status().leaseRemainingMs ?? 0;
  return remainingMs === 0 ? 0 : Date.now() + remainingMs - LEASE_MS;
}

async function printReports(): Promise<never> {
  for (;;) {
    const dueMs = performance.now() + REPORT_EVERY_MS;
    await sleep(REPORT_EVERY_MS);
    const sessions = nodes.filter(({ session }) => session !== undefined).length;
    const report: Report = {
      readyNodes: Math.min(sessions, nodes.length - uploadWaits.open),
      servedSinceMs: Math.min(...nodes.map(renewedMs)),
      waitMs: uploadWaits.takeLongestMs(),
      newStreamMs: newStreamWaits.takeLongestMs(),
      newStreams,
      lateMs: performance.now() - dueMs,
      lostSessions,
      counts,
    };
    console.log(JSON.stringify(report));
    counts = {};
  }
}

void printReports();
// The ramp counts from the start of the process, so that loading the library does not prolong it.
for (const [at, node] of nodes.entries())
  void sleep(Math.max(0, (settings.rampMs * at) / nodes.length - performance.now())).then(() =>
    keepUploading(node),
  );
let turn = 0;
for await (const name of createInterface(process.stdin)) {
  const node = assertDefined(nodes[turn++ % nodes.length], 'there is a node');
  void newStreamWaits.time(() => uploadToNewStream(node, name));
}
process.exit(0);
