/** Asks the program on a host for one step. */
import { assert } from '../../../shared/assert.js';
import { ClusterFailure } from '../failure.js';
import { RUN_READING_STEP, RUN_STEP } from '../hosts/scripts.js';
import type { Ssh } from '../hosts/ssh.js';
import { withoutSecrets } from '../member-env.js';
import type { Answers, Requests } from '../on-host/protocol.js';

type Kind = Exclude<keyof Requests, 'checkHere'>;

/** Throws ClusterFailure. Neither the answer nor the error has a secret of the settings. */
export async function askHost<Asked extends Kind>(
  ssh: Ssh,
  host: string,
  programId: string,
  kind: Asked,
  request: Requests[Asked],
): Promise<Answers[Asked]> {
  const hide = (text: string): string => withoutSecrets(text, request.env);
  let answer: string | undefined;
  try {
    await ssh.run(host, {
      text: kind === 'awaitReady' || kind === 'check' ? RUN_READING_STEP : RUN_STEP,
      argument: programId,
      input: JSON.stringify({ ...request, kind }),
      onLine: (line) => (answer = line),
    });
  } catch (error) {
    throw error instanceof ClusterFailure ? new ClusterFailure(hide(error.message)) : error;
  }
  assert(answer !== undefined, 'a step that succeeds prints its answer');
  // The other fields are facts, and a short password may be a part of a cluster's name.
  const isMessage = (key: string): boolean => ['cause', 'storeProblem', 'stderr'].includes(key);
  return JSON.parse(answer, (key, value: unknown) =>
    typeof value === 'string' && isMessage(key) ? hide(value) : value,
  ) as Answers[Asked];
}
