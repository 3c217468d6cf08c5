/** The steps that run on a host, from the program that was sent there. */
import { lookup } from 'node:dns/promises';
import { findBackups } from '../../../service/backup/backup-reading.js';
import { openMemberPlace } from '../../../service/backup/member-location.js';
import { inspectBucket } from '../../../service/objectstore/bucket-inspection.js';
import {
  parseObjectStoreUrl,
  resolveObjectStoreConfig,
} from '../../../service/objectstore/object-store-url.js';
import { openObjectStore } from '../../../service/objectstore/open-object-store.js';
import { systemClock } from '../../../shared/clock.js';
import { errorText } from '../../../shared/error-text.js';
import { isUnrecoverable } from '../../../shared/fatal.js';
import { silentLogger } from '../../../shared/logger.js';
import { MINUTE_MS } from '../../../shared/time-units.js';
import { tryDecode } from '../../../shared/try-decode.js';
import { LINE_MARK } from '../hosts/scripts.js';
import { runAsService } from './processes.js';
import type { Answers, CheckResult, Request } from './protocol.js';
import { awaitReady, restartOrGoBack, start, writeSettings } from './unit.js';

const CHECK_MS_MAX = 2 * MINUTE_MS;

/** Returns the line for stdout. A request that has not arrived whole is not valid JSON, and changes nothing. */
export async function answerRequest(text: string, env: NodeJS.ProcessEnv): Promise<string> {
  return `${LINE_MARK}${JSON.stringify(await answer(parseRequest(text), env))}\n`;
}

/** The error of the parser would quote the settings. */
function parseRequest(text: string): Request {
  const request = tryDecode(() => JSON.parse(text) as Request);
  if (request === undefined) throw new Error('the request has not arrived whole');
  return request;
}

async function answer(request: Request, env: NodeJS.ProcessEnv): Promise<Answers[keyof Answers]> {
  switch (request.kind) {
    case 'check': {
      const inner: Request = { kind: 'checkHere', peers: request.peers };
      const { status, stdout, stderr } = runAsService(
        ['cluster', 'on-host'],
        request.env,
        JSON.stringify(inner),
      );
      if (status !== 0) throw new Error(`the program does not run with these settings: ${stderr.trim()}`);
      return JSON.parse(stdout.slice(stdout.lastIndexOf(LINE_MARK) + LINE_MARK.length)) as CheckResult;
    }
    case 'checkHere':
      return { unknownPeers: await unknownNames(request.peers), ...(await checkStores(env)) };
    case 'command':
      return runAsService(request.args, request.env, '');
    case 'write':
      writeSettings(request.env);
      return {};
    case 'start':
      start(request.env);
      return {};
    case 'restart':
      return restartOrGoBack(request.env);
    case 'awaitReady': {
      const failure = await awaitReady(request.env);
      return failure === undefined ? {} : { failure };
    }
  }
}

/** A name from the operator's ssh configuration means nothing to the other members. */
async function unknownNames(names: readonly string[]): Promise<readonly string[]> {
  const results = await Promise.allSettled(names.map((name) => lookup(name)));
  return names.filter((_, at) => results[at]?.status === 'rejected');
}

/** Runs the members' own probe on the bucket, and lists the backup location. */
async function checkStores(env: NodeJS.ProcessEnv): Promise<Omit<CheckResult, 'unknownPeers'>> {
  const objectStore = env['SEXTON_OBJECT_STORE'] || undefined;
  let found: { readonly owner?: string } = {};
  try {
    const config = resolveObjectStoreConfig(
      objectStore === undefined ? undefined : parseObjectStoreUrl(objectStore),
      env,
    );
    if (config === undefined) return { storeProblem: 'SEXTON_OBJECT_STORE is not set' };
    await using opened = new AsyncDisposableStack();
    const store = opened.adopt(
      await openObjectStore(config, { clock: systemClock, logger: silentLogger }),
      (each) => each.close(),
    );
    const signal = AbortSignal.timeout(CHECK_MS_MAX);
    const { description, probe, readErrors, marker } = await inspectBucket(
      store,
      [],
      { signal },
      () => undefined,
    );
    if (marker?.clusterId !== undefined) found = { owner: marker.clusterId };
    const failure = probe instanceof Error ? probe : readErrors[0];
    if (failure !== undefined)
      return {
        ...found,
        storeProblem: [`${description}: ${failure.problem}`, failure.remedy ?? []].flat().join('; '),
      };
    const place = await openMemberPlace({ objectStore, backupTo: env['SEXTON_BACKUP_TO'] || undefined, env });
    if (place !== undefined) await findBackups(opened.adopt(place, (each) => each.close()));
    return found;
  } catch (error) {
    if (isUnrecoverable(error)) throw error;
    return { ...found, storeProblem: errorText(error) };
  }
}
