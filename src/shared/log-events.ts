/**
 * The lines of the log that operators search for or alert on. Each has its name in the field `event`, which stays the same when the
 * text of the line is improved. `docs/reference/log-events.md` lists them, and a test compares that list with this one.
 *
 * A line without a meaning for operators has no event. A new event needs only an entry here.
 */
export const LOG_EVENTS = {
  'node.starting': 'the process has started',
  'node.serving': 'the node accepts calls',
  'node.stopping': 'the process was asked to stop',
  'node.stopped': 'the node has closed its files',
  'node.failed':
    'the process ends with an error; `kind` and `status` say which, see the table of exit statuses',
  'node.halted': 'the node serves no more calls: it was removed, or its disk was restored from an older copy',
  'node.stalled': 'a leader stepped down, because its process or its disk was stalled',
  'leadership.taken': 'this node leads, and starts to purge',
  'leadership.lost': 'this node no longer leads',
  'members.changed': 'a change of the members is committed',
  'cluster.upgraded': 'the feature level has risen: older versions are refused from now on',
  'peer.connected': 'the connection to a member is open',
  'peer.lost': 'the connection to a member broke',
  'peer.refused':
    'this node and another one refuse each other: wrong cluster, directory, version or certificate',
  'lookup.failing': 'the lookup of `host` took 1 s or more, or failed; connections use `addresses`',
  'lookup.ready': 'the lookup works again',
  'clock.wrong': 'the clock of a member differs from the others',
  'state.differs': 'the catalog of a member differs from that of the leader',
  'entries.lost':
    'disks of other members were restored from older copies, and have lost acknowledged entries',
  'alarm.raised': 'an alarm of `sexton status` has begun; `kind` names it',
  'alarm.cleared': 'the alarm is over',
  'webhook.posted': 'the webhook has accepted a message',
  'webhook.failed': 'a message to the webhook has failed; `cause` says why',
  'purge.begun': 'the purge of a stream has begun: its objects are now being deleted',
  'purge.finished': 'the prefix of a stream is proved empty',
  'purge.retrying': 'a purge failed and is repeated at `nextAttemptTime`',
  'purge.blocked': 'a purge needs an operator; `err` says why',
  'purge.error': 'an unexpected error in a purge, which is repeated',
  'sweep.found': 'objects were written below a prefix after its purge, and are deleted now',
  'sweep.new_life': 'a writer created a purged stream again without the catalog; nothing of it is deleted',
  'sweep.failed': 'a sweep failed and is repeated',
  'session.expired': 'an ingest node did not renew its lease; purges now wait only for its last uploads',
  'store.ready': 'the object store answers, and purges may start',
  'store.failed': 'the object store does not answer; nothing is purged',
  'store.foreign': 'the bucket does not belong to this cluster; nothing is purged',
  'store.taken_over': 'the cluster has taken over a bucket, as a flag requested',
  'storage.healed':
    'a damaged copy of journal records was rebuilt from the other copy; unless the node crashed, check the disk',
  'storage.repaired':
    'a write that a crash left incomplete was cut off, or a lost write-ahead log was replaced; after a lost log, find the job that has touched it',
  'snapshot.installed': 'this node caught up from a snapshot',
  'snapshot.failed': 'a follower could not be given a snapshot; it is sent again',
  'backup.saved': 'a scheduled backup is complete',
  'backup.kept':
    "an old backup is not removed: it is another cluster's, is damaged, or cannot be read or removed",
  'backup.newer':
    'the backup location shows changes that the catalog lacks, and purges are paused; or it has a backup with them',
  'backup.failed': 'a scheduled backup or a generation file failed and is repeated',
  'scan.begun': 'the leader scans the bucket; `isResumed` says whether it continues an interrupted scan',
  'scan.finished': 'a scan is complete',
  'scan.failed': 'a scan failed or is incomplete, and is repeated; `cause` says why',
  'scan.store_failed':
    'the results of scans cannot be read from the bucket, written to it or removed from it',
  'scan.history_lost':
    'the stored results of scans are damaged or of a newer version; the history begins again',
  'certificate.reloaded': 'a new TLS certificate is in use',
  'certificate.refused': 'the new TLS certificate is not valid; the old one stays in use',
  'certificate.invalid': 'the TLS certificate that the node starts with is not suitable for a member',
  'access.reloaded': 'a new access file or key set is in use',
  'access.refused': 'the new access file or key set is not valid; the old one stays in use',
  'issuer.failed': 'the keys of an issuer of JWTs cannot be fetched; the last ones stay in use for a day',
  'issuer.ready': 'the issuer answers again',
  'secret.reloaded': 'a new cluster secret, webhook URL or Parseable login is in use',
  'secret.refused': 'the new secret is not valid; the old one stays in use',
  'access.denied': 'a caller was refused (in the access log)',
  'access_log.failed': 'lines of the access log are lost',
  'connections.full': 'clients have opened as many connections as the node accepts',
  'calls.full': 'calls arrive too fast or hold too much memory; the connections with the most are closed',
  'request.error': 'an unexpected error in a call; `errorId` is in the answer to the caller',
  'tracing.failed': 'spans cannot be sent',
  'parseable.node_up': 'a Parseable node answers',
  'parseable.node_down': 'a Parseable node does not answer, or the helper cannot use it',
  'parseable.version_untested': 'a Parseable node runs a version that Sexton was not tested with',
  'parseable.session_expired':
    'a session ended while the gateway or the helper could not renew it; purges did not wait for that session',
  'parseable.catalog_lost': 'the helper or the gateway cannot follow the catalog',
} as const;

export type LogEvent = keyof typeof LOG_EVENTS;
