/** `sexton doctor`: checks a deployment from outside, and reports what is wrong in order of importance. */
import type { Command } from 'commander';
import type { SextonClient } from '../../client/index.js';
import { EXIT_STATUS } from '../../shared/fatal.js';
import { printable } from '../../shared/text.js';
import { clientCommand, type ClientFlags } from '../client-command.js';
import { expectedEndpoints } from '../cluster/default-endpoints.js';
import { retryingText } from '../cluster/verdict.js';
import { DOCTOR, forCaller, PURGES } from '../error-advice.js';
import { flag } from '../flags/flag.js';
import type { CliIo } from '../io.js';
import { printAnswer } from '../terminal/print.js';
import { type ReportStep, withStepProgress } from '../terminal/steps.js';
import { paintFor } from '../terminal/style.js';
import { judgeBackups } from './backups.js';
import { examineBucket, judgeBucket } from './bucket.js';
import { hasNoCluster, judgeDeployment } from './deployment.js';
import type { TlsPaths } from './examine.js';
import { type Finding, notice, type Severity, warning, worstFirst } from './finding.js';
import { judgePausedPurges } from './paused-purges.js';
import { examinePolicy } from './policy.js';
import { examineSessions } from './sessions.js';
import { testWebhooks } from './webhook.js';

const STATUS_OF: Readonly<Record<Severity, number>> = {
  ok: EXIT_STATUS.OK,
  notice: EXIT_STATUS.OK,
  warning: EXIT_STATUS.ERROR,
  error: EXIT_STATUS.UNAVAILABLE,
};

const EXIT_STATUSES = `
Exit status:
  0  nothing is wrong; there may be notices
  1  the worst finding is a warning, or the command itself failed
  2  at least one finding is an error
  3  invalid input: the message names the flag
  5  interrupted`;

const HELP = `
A notice does not change the exit status.
Critical alarms are errors, and so are MEMBER_UNREACHABLE, FILE_REFUSED, ACCESS_LOG_FAILED and PURGE_BLOCKED. Other alarms are warnings.

--object-store also checks the bucket: it runs the probe of the nodes, which writes and deletes a few objects below
.sexton/probe/. The probe uses the credentials in this environment, so set the same credentials as on the nodes.
It needs no cluster: without --endpoints and TLS flags, it is only a notice if no node runs on this machine.

Examples:
  sexton doctor --endpoints sexton-1:7401,sexton-2:7401,sexton-3:7401
  sexton doctor --object-store s3://logs -o json`;

const ONLY_BUCKET = notice(
  'only the bucket was checked, because no node answers at the default endpoints',
  'if you have a cluster, name its nodes',
  `${DOCTOR} --endpoints HOST:PORT`,
);

const DOCTOR_FLAGS = [
  flag('--object-store <url>', 'also check this bucket; use the same URL as for --object-store of the nodes'),
  flag('--test-webhook', 'also let every member post a test message to its --alarm-webhook'),
];
type DoctorFlags = ClientFlags<typeof DOCTOR_FLAGS>;

export const doctorCommand = clientCommand({
  name: 'doctor',
  description: 'check a deployment from outside, and say what is wrong and what to do',
  effect: 'reads',
  flags: DOCTOR_FLAGS,
  help: HELP,
  exitStatusHelp: EXIT_STATUSES,
  run: doctor,
});

export async function doctor(
  io: CliIo,
  flags: DoctorFlags,
  client: SextonClient,
  _: undefined,
  command: Command,
): Promise<number> {
  const findings = await withStepProgress(io, { name: 'starting' }, (report) =>
    examine(io, flags, client, command, report),
  );
  const sorted = worstFirst(findings);
  const forJson = sorted.map((finding) =>
    finding.severity === 'ok' ? { ...finding, advice: '', next: '' } : finding,
  );
  const worst = forJson[0]?.severity ?? 'ok';
  printAnswer(io, flags, { worst, findings: forJson }, () =>
    sorted.map((finding) => findingText(finding, io)).join(''),
  );
  return STATUS_OF[worst];
}

async function examine(
  io: CliIo,
  flags: DoctorFlags,
  client: SextonClient,
  command: Command,
  report: ReportStep,
): Promise<readonly Finding[]> {
  const { objectStore, tlsCaFile: caFile, tlsCertFile: certFile } = flags;
  const tls: TlsPaths = {
    usesTls: flags.tls === true || (caFile ?? certFile) !== undefined,
    caFile,
    certFile,
  };
  // Loaded here, so that other commands do not load TLS.
  const { examineCertificates, examineDeployment } = await import('./examine.js');
  const endpoints = await expectedEndpoints(client, command, flags.timeout);
  const found = await examineDeployment(client, endpoints, flags.timeout, tls, report);
  const { look, tests } =
    flags.testWebhook === true ? await testWebhooks(client, found, report) : { look: found, tests: [] };
  const certificates = await examineCertificates(look, tls, report);
  // With TLS, a failed handshake looks like a missing node.
  const isClusterNamed = command.getOptionValueSource('endpoints') !== 'default' || tls.usesTls;
  const isOnlyBucket = objectStore !== undefined && !isClusterNamed && hasNoCluster(look);
  const findings = isOnlyBucket ? [ONLY_BUCKET] : [...judgeDeployment(look), ...certificates];
  findings.push(
    ...tests,
    ...judgeBackups(
      look.nodes.flatMap(({ status }) => (status instanceof Error ? [] : [status])),
      look.leader instanceof Error ? undefined : look.leader,
      Date.now(),
    ),
  );
  if (!(look.leader instanceof Error)) {
    findings.push(await examinePolicy(client), ...judgePausedPurges(look.leader));
    if (look.leader.openSessions > 0) findings.push(...(await examineSessions(client, io.interrupt)));
    const retrying = retryingText(look.leader.purges);
    if (retrying !== undefined)
      findings.push(
        warning(
          retrying,
          'if the failures continue, correct their cause',
          look.leader.purges.retrying > 0 ? PURGES : DOCTOR,
        ),
      );
  }
  if (objectStore !== undefined) {
    const bucket = await examineBucket(objectStore, io.env, io.interrupt, (remaining) =>
      report({ name: 'checking the bucket', remaining }),
    );
    findings.push(
      ...judgeBucket(objectStore, bucket, look.leader instanceof Error ? undefined : look.leader.clusterId),
    );
  }
  return findings;
}

const INDENT = ' '.repeat(9);

function findingText(finding: Finding, io: CliIo): string {
  const paint = paintFor(io);
  const headline = `${paint(finding.severity.toUpperCase().padEnd(7))}  ${printable(finding.message)}\n`;
  if (finding.severity === 'ok') return headline;
  return `${headline}${INDENT}${printable(finding.advice)}\n${INDENT}Next: ${printable(forCaller(io, finding.next))}\n`;
}
