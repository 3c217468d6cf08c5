import { expect, it } from 'vitest';
import { SessionOpener } from '../../../../src/client/ingest/session-opener.js';
import { type Reason, SextonError } from '../../../../src/shared/errors.js';

it.each<[(Reason | 'OK')[], string]>([
  [['OUTCOME_UNKNOWN', 'NO_LEADER', 'OK', 'OK'], '1112'],
  [['OUTCOME_UNKNOWN', 'SESSION_EXPIRED', 'OK'], '112'],
  [['OUTCOME_UNKNOWN', 'PERMISSION_DENIED', 'OK'], '112'],
  [['NO_LEADER', 'OK'], '12'],
])('for the answers %j, the request ids are %s', async (answers, expected) => {
  const opener = new SessionOpener();
  let [lastId, sent] = [0, ''];
  const send = (requestId: string) => {
    const answer = answers[sent.length]!;
    sent += requestId;
    return answer === 'OK' ? Promise.resolve() : Promise.reject(new SextonError(answer, 'failed'));
  };
  while (sent.length < answers.length)
    await Promise.allSettled([opener.open({ nodeId: 'a' }, () => String(++lastId), send)]);
  expect(sent).toBe(expected);
});
