/** A step in words, for the plan and for the progress. It names settings, and never shows their values. */
import type { SentFile } from '../layout.js';
import type { Step } from './types.js';

const FILE_WORDS: Readonly<Partial<Record<SentFile, string>>> = {
  'ca.crt': 'the authority',
  'tls.crt': 'a new certificate',
  'access.json': 'the access file',
};

/** `program`: the program for the step's host, in words. */
export function stepText(step: Step, program: string): string {
  switch (step.kind) {
    case 'sendFiles':
      return `${step.host}: send ${step.files.flatMap((file) => FILE_WORDS[file] ?? []).join(', ')}`;
    case 'installProgram':
      return `${step.host}: install ${program}`;
    case 'check':
      return `${step.host}: test the store and the names of the other hosts`;
    case 'startTogether':
      return `${step.host}: start member ${step.place.memberId} of ${step.place.clusterId}`;
    case 'restart': {
      const changes = step.changes.length === 0 ? '' : `, to change ${step.changes.join(', ')}`;
      return `${step.host}: ${step.isServing ? 'restart' : 'start'} its member${changes}`;
    }
    case 'updateMemberList':
      return `${step.host}: record the members, without a restart`;
    case 'addMember':
      return `${step.host}: add a new member`;
    case 'promote':
      return `${step.host}: let its member vote, once it has caught up`;
    case 'removeMember':
      return `${step.host}: remove member ${step.memberId} for good`;
    case 'writeHosts':
      return `set HOSTS to ${step.hosts.map(({ name }) => name).join(', ')}`;
    case 'stop':
      return `${step.host}: stop its member, and keep its data`;
    case 'saveBackup':
      return 'save a backup in the cluster directory, as the way back';
    case 'verifyBackup':
      return `${step.host}: check the backup ${step.backup}`;
    case 'restore':
      return `restore ${step.backup ?? "the best of the scheduled backups and the members' directories"} into new directories, and start all members`;
    case 'setFirstPolicy':
      return 'set the policy: a grace period of 7 days and at least 1, and 20 purges an hour without approval';
  }
}

/** A person must agree to such a step. */
export function needsConsent({ kind }: Step): boolean {
  return kind === 'removeMember' || kind === 'restore';
}
