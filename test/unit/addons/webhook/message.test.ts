import { execFileSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import type { NewsItem } from '../../../../src/addons/webhook/alarm-news.js';
import { alarmMessage } from '../../../../src/addons/webhook/message.js';
import { inertCommand } from '../../../../src/addons/webhook/chat-text.js';
import { shellWord } from '../../../../src/shared/text.js';
import { ALARMS } from '../../../../src/shared/vocabulary/alarm-table.js';

const messageOf = (...items: NewsItem[]) => alarmMessage({ clusterId: 'logs', memberId: 1 }, items, 0);
const blocked = (cause: string): NewsItem => ({
  kind: 'PURGE_BLOCKED',
  memberId: undefined,
  state: 'raised',
  causes: [cause],
});

describe('a message of the webhook', () => {
  it('has the cluster, the cause and the next command, as text and as fields', () => {
    const full: NewsItem = { kind: 'DISK_NEARLY_FULL', memberId: 2, state: 'lasting', causes: ['1% free'] };
    const ended: NewsItem = { kind: 'CLOCK_OFFSET', memberId: 3, state: 'ended', causes: ['2 s ahead'] };
    const { text, alarms, ...rest } = messageOf(full, ended, blocked('access denied'));
    expect(text.split('\n')).toEqual([
      'Sexton cluster `logs`: 1 alarm raised, 1 alarm ended, 1 alarm lasting',
      '',
      'WARNING `PURGE_BLOCKED`: Deleted data cannot be purged.',
      '```',
      'access denied',
      '```',
      'Next: `sexton purge list --phase BLOCKED`',
      '',
      'ENDED `CLOCK_OFFSET`. Its last message was:',
      '```',
      '2 s ahead',
      '```',
      '',
      "CRITICAL, still `DISK_NEARLY_FULL`: A member's disk is nearly full.",
      '```',
      '1% free',
      'free space or inodes on the disk of member 2, or it will stop',
      '```',
      'Next: `df -h; df -i`',
    ]);
    expect(rest).toEqual({
      parse: 'none',
      clusterId: 'logs',
      memberId: 1,
      time: '1970-01-01T00:00:00.000Z',
      test: false,
    });
    expect(alarms.at(-1)).toEqual({
      kind: 'DISK_NEARLY_FULL',
      severity: 'critical',
      state: 'lasting',
      memberId: 2,
      title: "A member's disk is nearly full.",
      cause: '1% free',
      advice: 'free space or inodes on the disk of member 2, or it will stop',
      next: 'df -h; df -i',
    });
  });

  it.each([
    ['<!channel> <@U123> @here', '‹!channel› ‹[@]U123› [@]here'],
    ['<https://a.example|click>', '‹https[:]//a[.]example|click›'],
    ['[click](http://10.0.0.1/) www.a.example', '[click](http[:]//10.0.0.1/) www[.]a[.]example'],
    ['ann@a.example &lt;', 'ann[@]a[.]example ＆lt;'],
    ['a\n```\n# b \u202e', 'a\\x0a"""\\x0a# b \\u202e'],
    [
      "run 'sexton parseable release http://a.example:8000'",
      "run 'sexton parseable release http://a.example:8000'",
    ],
    ["'sexton @here <!here>'", "`sexton @''here '$'\\x3c''!here'$'\\x3e''`"],
    ['took 1.5 s. See docs/parseable/check.md#a', 'took 1.5 s. See docs/parseable/check.md#a'],
  ])('keeps %j as text', (cause, shown) => {
    const { text, alarms } = messageOf(blocked(cause));
    expect(text).toContain(`\n\`\`\`\n${shown}\n\`\`\`\n`);
    expect(alarms[0]?.cause).toBe(cause);
    expect(text.includes('Some signs were replaced')).toBe(shown !== cause);
  });

  it.each(['app.web', 'ann@here', "<!channel> ``` a&b 'c'"])(
    'has commands in which a shell reads %j',
    (name) => {
      const command = inertCommand(`printf %s ${shellWord(name)}`);
      expect(command).not.toMatch(/[`<>&]|@\w/);
      expect(execFileSync('bash', ['-c', command], { encoding: 'utf8' })).toBe(name);
    },
  );

  it('fits into one post, with whole code blocks, however many alarms there are', () => {
    const causes = Array.from({ length: 20 }, () => '@'.repeat(5_000));
    const { text, alarms } = messageOf(
      ...Object.keys(ALARMS).map((kind) => ({ ...blocked(''), kind, causes })),
    );
    expect(text.length).toBeLessThanOrEqual(4_000);
    expect(text.match(/^```$/gm)).toHaveLength(4);
    expect(text).toContain(`And ${Object.keys(ALARMS).length - 2} more.`);
    expect(alarms).toHaveLength(100);
    expect(alarms[0]?.cause).toHaveLength(1_500);
  });
});
