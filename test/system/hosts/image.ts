/**
 * The root file system of the hosts: a minimal Debian with systemd, sshd and sudo, and without Node, libatomic or curl. It is
 * downloaded once, from SEXTON_TEST_DEBIAN_MIRROR or else from debootstrap's default. Remove it after a change of this file.
 */
import { execFileSync } from 'node:child_process';
import { appendFileSync, globSync, mkdirSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { CACHE } from './places.js';

const RELEASE = 'bookworm';
export const IMAGE = join(CACHE, RELEASE);
/** It is not root, and may use sudo. */
export const SUDO_USER = 'deploy';

/** A host shares the kernel with this machine, so it starts nothing but these. */
const UNITS_AT_BOOT = new Set([
  'dbus.socket',
  'ssh.service',
  'systemd-journald-dev-log.socket',
  'systemd-journald.service',
  'systemd-journald.socket',
  'systemd-tmpfiles-setup.service',
  'systemd-user-sessions.service',
]);

export function makeImage(): void {
  console.log(`Installing Debian into ${IMAGE}. That takes some minutes, and is needed only once.`);
  const root = `${IMAGE}.partial`;
  rmSync(root, { recursive: true, force: true });
  mkdirSync(root, { recursive: true, mode: 0o755 });
  const mirror = process.env['SEXTON_TEST_DEBIAN_MIRROR'];
  const packages = '--include=dbus,openssh-server,sudo,systemd';
  const debootstrap = [
    'debootstrap',
    '--variant=minbase',
    packages,
    RELEASE,
    root,
    ...(mirror ? [mirror] : []),
  ];
  // If it is interrupted, its mounts and processes end with the namespaces.
  execFileSync('unshare', ['--mount', '--pid', '--fork', '--kill-child', ...debootstrap], {
    stdio: 'inherit',
  });

  for (const link of globSync(`${root}/{etc,usr/lib}/systemd/system/*.wants/*`))
    if (!UNITS_AT_BOOT.has(basename(link))) rmSync(link);
  // Other units would start these.
  for (const unit of ['systemd-journald-audit.socket', 'systemd-remount-fs.service'])
    symlinkSync('/dev/null', join(root, 'etc/systemd/system', unit));
  appendFileSync(join(root, 'etc/systemd/journald.conf'), 'ReadKMsg=no\nAudit=\nStorage=persistent\n');

  // sshd refuses an account whose password is locked, so the user gets one that nothing matches.
  execFileSync('chroot', [root, 'useradd', '--create-home', '--password=*', SUDO_USER]);
  writeFileSync(join(root, 'etc/sudoers.d/tests'), `${SUDO_USER} ALL=(ALL) NOPASSWD: ALL\n`);
  writeFileSync(join(root, 'etc/ssh/sshd_config.d/tests.conf'), 'AuthorizedKeysFile /etc/ssh/operator.pub\n');
  for (const path of globSync(
    `${root}/{etc/ssh/ssh_host_*,etc/{machine-id,resolv.conf},var/lib/dbus/machine-id}`,
  ))
    rmSync(path);
  renameSync(root, IMAGE);
}
