/** A real member posts to a receiver, and shows the receiver's failure. No output has the URL. */
import { once } from 'node:events';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { expect, it, onTestFinished } from 'vitest';
import type { WebhookMessage } from '../../../src/addons/webhook/message.js';
import { run } from '../../unit/cli/run.js';
import { scratchDirectory, testCluster } from './processes.js';

const SECRET = 'marked-webhook-key';

it(
  'an alarm and a notice reach the webhook, and a refusal reaches status and doctor',
  { timeout: 240_000 },
  async () => {
    const received: WebhookMessage[] = [];
    let isRefusing = true;
    const receiver = createServer((request, response) => {
      if (isRefusing) response.writeHead(404).end(`Cannot POST ${request.url}`);
      else
        void json(request).then((body) => {
          received.push(body as WebhookMessage);
          response.end('ok');
        });
    }).listen(0, '127.0.0.1');
    await once(receiver, 'listening');
    const inputs = await scratchDirectory();
    const file = join(inputs, 'webhook.url');
    writeFileSync(file, `http://127.0.0.1:${(receiver.address() as AddressInfo).port}/hooks/${SECRET}\n`);
    const running = await testCluster({
      members: 1,
      serveArguments: ['--log-level=debug', `--alarm-webhook=file:${file}`, `--notice-webhook=file:${file}`],
    });
    onTestFinished(async () => {
      await running.close();
      receiver.close().closeAllConnections();
      rmSync(inputs, { recursive: true });
    });
    running.cluster.start();
    const member = running.cluster.member(1);
    const outputs: string[] = [];
    const sexton = async (command: string): Promise<string> => {
      const flags = [`--endpoints=${member.endpoint}`, '--timeout=60s'];
      const { stdout, stderr } = await run([...command.split(' '), ...flags]);
      outputs.push(stdout + stderr);
      return stdout + stderr;
    };

    await sexton('stream create web');
    expect(await sexton('doctor --test-webhook')).toMatch(
      /^WARNING +the test message of member 1 .* 404; no proxy was used$/m,
    );
    expect(await sexton('status')).toMatch(/^ALARM +WEBHOOK_FAILED .* HTTP status 404; no proxy was used$/m);
    expect(await sexton('doctor')).toMatch(/HTTP status 404.*\n.*\n +Next: sexton doctor --test-webhook/);
    isRefusing = false;
    const repaired = await sexton('doctor --test-webhook');
    expect(repaired).toContain('has accepted a test message from member 1');
    expect(repaired).not.toContain('HTTP status');
    expect(await sexton('status')).not.toContain('WEBHOOK_FAILED');
    expect(received.splice(0)).toMatchObject([{ test: true }, { test: true }]);

    await sexton('policy set --default-grace-period 7d');
    await sexton('stream delete web --grace-period 1h --yes');
    await expect.poll(() => received, { timeout: 120_000 }).toHaveLength(2);
    expect(received.flatMap(({ alarms }) => alarms)).toContainEqual(
      expect.objectContaining({ kind: 'GRACE_PERIOD_SHORT', state: 'raised' }),
    );
    const notice = received.find(({ notices }) => notices !== undefined);
    const [, undelete = ''] = /^ +sexton (.*)$/m.exec(notice?.text ?? '') ?? [];
    await sexton(undelete);
    expect(await sexton('stream list')).toMatch(/web .*ACTIVE/);
    await running.cluster.stop();
    const log = readFileSync(member.options.logFile, 'utf8');
    expect(log).toContain('webhook.failed');
    expect([log, ...outputs].filter((text) => text.includes(SECRET))).toEqual([]);
  },
);
