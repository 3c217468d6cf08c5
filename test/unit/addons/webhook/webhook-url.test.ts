import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { WebhookUrl } from '../../../../src/addons/webhook/webhook-url.js';
import { silentLogger } from '../../../../src/shared/logger.js';
import { VirtualClock } from '../../../support/clocks.js';

const open = (setting: string, clock = new VirtualClock()) =>
  new WebhookUrl('alarm', setting, { clock, logger: silentLogger });

function fileWith(text: string): string {
  const directory = mkdtempSync(join(tmpdir(), 'webhook-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const path = join(directory, 'url');
  writeFileSync(path, text);
  return path;
}

describe('the URL of the webhook', () => {
  it.each([
    ['chat.example/hooks/SECRET', /must be a URL that begins with https:\/\/ or http:\/\//],
    ['https://ann:SECRET/1@chat.example/', /%2F/],
    ['https://ann:1#SECRET@chat.example/', /%23/],
    ['https://chat.example/hooks/SECRET # for alarms', /without spaces/],
    ['file:"https://chat.example/hooks/SECRET"', /needs a path|must be a URL/],
    ['file:https://chat.example/hooks/SECRET', /needs a path|must be a URL/],
  ])('refuses %s without quoting it', (text, problem) => {
    for (const setting of [text, `file:${fileWith(text)}`]) {
      expect(() => open(setting)).toThrow(problem);
      expect(() => open(setting)).not.toThrow(/SECRET/);
    }
  });

  it.each([' URL\n', '<URL>', '"URL"', "'URL'"])('takes %j as it was pasted', (form) => {
    const url = 'https://ann:secret@chat.example/hooks/key';
    expect(open(form.replace('URL', url)).current).toBe(url);
  });

  it('follows its file, and keeps the last valid contents', async () => {
    const clock = new VirtualClock();
    const path = fileWith('https://chat.example/1\r\n');
    const url = open(`file:${path}`, clock);
    onTestFinished(() => url.close());
    const eventually = (check: () => void) => vi.waitFor(() => clock.advance(10_000).then(check), 20_000);
    expect(url.current).toBe('https://chat.example/1');
    writeFileSync(path, '');
    await eventually(() => expect(url.refusal).toContain('must have one line'));
    expect(url.current).toBe('https://chat.example/1');
    writeFileSync(path, 'https://chat.example/2');
    await eventually(() => expect([url.current, url.refusal]).toEqual(['https://chat.example/2', undefined]));
  });
});
