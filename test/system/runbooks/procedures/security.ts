/** The procedures of docs/operating/security.md that replace files while the nodes run. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Cluster, Member } from '../cluster.js';
import { INTENDED, WITHDRAWN_TOKEN } from '../faults.js';
import { HOME } from '../machine.js';
import { adapt, blocks, byHand, section, settingScript, steps } from '../page.js';
import { onEach, type Stage } from './stage.js';

const PAGE = 'docs/operating/security.md';
const TOKENS = blocks(byHand('Change tokens'), 'revoke', 'check');
// These steps have no commands, so only their number is checked.
steps(section(PAGE, 'Members without TLS'), 'add', 'swap', 'remove');

const SCRIPT = '/opt/sexton/deploy/certificates.sh';
/** The page promises that a node uses a new file within 10 s. */
const RELOAD_MS = 11_000;

function hosts({ machines }: Cluster): string {
  return machines.map(({ host }) => host).join(' ');
}

function copyCertificate({ desk }: Cluster, { machine: { host } }: Member): Promise<string> {
  return desk.run(
    `for end in crt key; do scp certificates/${host}.$end root@${host}:/etc/sexton/tls.$end; done`,
  );
}

async function copyCertificates({ cluster, cast, operator }: Stage): Promise<void> {
  await operator.onEach('copy', cast, (member) => copyCertificate(cluster, member));
  await sleep(RELOAD_MS);
}

/** Gives every member `file`, which is joined from the desk's files `parts`. */
async function distribute(
  { cluster, cast, operator }: Stage,
  step: string,
  file: string,
  parts: string,
): Promise<void> {
  await cluster.desk.run(`mkdir -p ${INTENDED}; cat ${parts} >${INTENDED}/${file}`);
  await operator.onEach(step, cast, ({ machine }) =>
    cluster.desk.run(`scp ${INTENDED}/${file} root@${machine.host}:/etc/sexton/`),
  );
  await sleep(RELOAD_MS);
}

export async function renewCertificates(stage: Stage): Promise<void> {
  const { cluster } = stage;
  // Certificates are renewed when they are about to expire.
  await cluster.desk.run(
    `sed '/^CERTIFICATE_DAYS=/s/=.*/=10/' ${SCRIPT} >short.sh; sh short.sh certificates ${hosts(cluster)}`,
  );
  for (const member of cluster.members) await copyCertificate(cluster, member);
  await cluster.desk.run(`sh ${SCRIPT} certificates ${hosts(cluster)}`);
  await copyCertificates(stage);
}

export async function changeAuthority(stage: Stage): Promise<void> {
  const { cluster, operator } = stage;
  await cluster.desk.run(`sh ${SCRIPT} next ${hosts(cluster)}
    cat next/ca.crt >>certificates/ca.crt
    cp next/ca.key next/sexton-* certificates/`);
  await distribute(stage, 'trust', 'ca.crt', 'certificates/ca.crt');
  await copyCertificates(stage);
  await distribute(stage, 'distrust', 'ca.crt', 'next/ca.crt');
  await operator.review();
  await cluster.desk.run('mv next/ca.crt certificates/; rm -r next');
}

export async function withdrawToken({ cluster: { desk }, cast, operator }: Stage): Promise<void> {
  const principals = desk.read(`${HOME}/access.json`);
  const name = `guest-${principals.split('guest-').length}`;
  const copy = ({ machine }: Member): Promise<string> =>
    desk.run(`scp access.json root@${machine.host}:/etc/sexton/`);
  await desk.run(
    `sexton token create --name ${name} --role reader --token-to ${WITHDRAWN_TOKEN} --entry-to access.json`,
  );
  for (const member of cast) await copy(member);
  await desk.run(adapt(TOKENS.revoke, { bob: name }));
  await operator.onEach('copy', cast, copy);
  await operator.step('check', async () => {
    await sleep(RELOAD_MS);
    await desk.run(adapt(TOKENS.check, { 'sexton-1': cast[0].machine.host }));
  });
  await operator.review();
  await desk.run(`rm ${WITHDRAWN_TOKEN}`);
}

/** The guide's cluster has no secret, so it gets one for this procedure. */
export async function changeSecret(stage: Stage): Promise<void> {
  const { cluster, operator } = stage;
  const restartAfter = async (script: string): Promise<void> => {
    await onEach(cluster.machines, `systemctl stop sexton; ${script}`);
    await onEach(cluster.machines, 'systemctl start sexton');
    await cluster.ready(...cluster.machines);
  };
  const old = await cluster.desk.run(
    'openssl rand -hex 32 >new.secret; openssl rand -hex 32 | tee old.secret',
  );
  await restartAfter(
    `echo ${old.trim()} >/etc/sexton/secret; ${settingScript('SEXTON_CLUSTER_SECRET_FILE=/etc/sexton/secret')}`,
  );
  await distribute(stage, 'add', 'secret', 'old.secret new.secret');
  await distribute(stage, 'swap', 'secret', 'new.secret old.secret');
  await distribute(stage, 'remove', 'secret', 'new.secret');
  await operator.review();
  await cluster.desk.run(`rm ${INTENDED}/secret`);
  await restartAfter("sed -i '/^SEXTON_CLUSTER_SECRET_FILE=/d' /etc/sexton/sexton.env");
}
