# Alerts for Sexton. Load this file with `rule_files:` in prometheus.yml.
#
# All nodes of one cluster must have the same `job` label, and nodes of different clusters must differ in `job` or in
# `namespace`. Every node must be scraped: only the leader knows the alarms of the whole cluster, and each member knows
# its own disk. Give the targets the label `sexton_process: member` or `sexton_process: gateway`, so that a target that has
# never answered is recognised too.
#
# A rate stays high after its cause has ended. Each rule that waits on a rate therefore has an `unless` with a short window,
# which keeps it from firing after the fault, and `last_over_time` drops the series of a process that has ended.
#
# Keep at most 20 rules in a group, which is the default limit of Mimir.
#
# severity: critical = act now: ingestion, writes or the bucket have failed or are about to, or data is at risk;
#           warning  = act today: something does not recover without help;
#           info     = look at it when you have time.
#
# The commands need `--endpoints` where the nodes are not on the same machine. The manual is in docs/ of Sexton.
groups:
  # All other rules are silent about a process that is not scraped. These fire for as long as that lasts.
  # Each recording rule reads its own last result, so its window limits only how long Prometheus itself may be down.
  - name: sexton-scrapes
    rules:
      # The job does not identify a member, because with pod annotations other programs share it.
      - record: sexton:member:up
        expr: >-
          up{sexton_process="member"}
          or up and on (job, namespace, instance)
          (last_over_time(sexton_build_info[1d]) or last_over_time(sexton:member:up[1w]))

      - record: sexton:gateway:up
        expr: >-
          up{sexton_process="gateway"}
          or up and on (job, namespace, instance)
          (last_over_time(sexton_gateway_ready[1d]) or last_over_time(sexton:gateway:up[1w]))

      # The first source that exists counts: the members themselves, a declaration, the targets, and then the past.
      - record: sexton:members:expected
        expr: >-
          max by (job, namespace) (count without (peer) (sexton_peer_heard)) + 1
          or group by (job, namespace) (sexton_build_info)
          or max by (job, namespace) (sexton:members:declared)
          or count by (job, namespace) (sexton:member:up)
          or max by (job, namespace) (last_over_time(sexton:members:expected[1w]))
          or group by (job, namespace) (last_over_time(sexton_build_info[1d]))

      - alert: SextonAllNodesDown
        expr: max by (job, namespace) (sexton:members:expected) > 0 unless on (job, namespace) sexton_build_info
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: 'No node of {{ $labels.job }} answers Prometheus'
          description: >-
            Run `sexton health`. If it succeeds, the nodes work, and the list of targets in Prometheus shows why they are not
            scraped. If not, start the nodes. The last line in the log of a node that refuses to start says what to do. If you
            have removed the cluster or renamed its job, see docs/operating/monitoring.md#declare-what-should-run.

      - alert: SextonLeaderNotScraped
        expr: max by (job, namespace) (sexton_is_leader) == 0 and max by (job, namespace) (sexton_has_leader) == 1
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: 'Prometheus does not scrape the leader of {{ $labels.job }}, so the alarms of the cluster raise no alerts'
          description: >-
            Run `sexton status`, which shows the alarms and names the leader. Make that member a target of this job, and check
            that Prometheus can reach its `--http-listen`.

      - alert: SextonNodeDown
        expr: sexton:member:up == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'Node {{ $labels.instance }} of {{ $labels.job }} does not answer Prometheus'
          description: >-
            If the node runs, check its `--http-listen`, and the error in the list of targets in Prometheus. Otherwise start it.
            If it stops again, the last line of its log says why and what to do. For many of its exit
            statuses a restart does not help: see "Exit statuses" in docs/operating/troubleshooting.md.

      - alert: SextonMembersNotScraped
        expr: >-
          max by (job, namespace) (sexton:members:expected)
          - count by (job, namespace) (group by (job, namespace, instance) (sexton_build_info)) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'Prometheus gets no metrics from {{ $value }} of the members of {{ $labels.job }}'
          description: >-
            Compare `sexton member list` with the targets of this job. Start a member that is down, and add a target that is
            missing. If a member runs and its target is down, check its `--http-listen`.

      # Only warnings, because the leader raises a critical alarm when no gateway runs.
      - alert: SextonGatewayDown
        expr: sexton:gateway:up == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'The gateway {{ $labels.instance }} does not answer Prometheus'
          description: >-
            Start the gateway, or see its log. If it runs, check that Prometheus can reach its listen address, and asks for the
            path /sexton/metrics.

      - alert: SextonGatewaysNotScraped
        expr: >-
          max by (job, namespace) (sexton:gateways:declared)
          - (count by (job, namespace) (sexton_gateway_ready) or 0 * max by (job, namespace) (sexton:gateways:declared)) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'Prometheus gets no metrics from {{ $value }} of the gateways of {{ $labels.job }}'
          description: >-
            Compare the gateways in `sexton session list` with the targets of this job, and start those that are missing.
            If fewer should run, see docs/operating/monitoring.md#declare-what-should-run.

  - name: sexton-cluster
    rules:
      - alert: SextonNoLeader
        expr: max by (job, namespace) (sexton_has_leader) == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.job }} has no leader: nothing is written or purged'
          description: >-
            No majority of the members is running and connected. Run `sexton status`: it shows what each node reports
            about itself. Start the nodes that are missing. No acknowledged write is lost.

      - alert: SextonRestartLoop
        expr: >-
          changes(process_start_time_seconds[30m]) > 3
          and on (job, namespace, instance) last_over_time(sexton_build_info[30m])
        labels:
          severity: warning
        annotations:
          summary: 'Node {{ $labels.instance }} of {{ $labels.job }} restarts again and again'
          description: >-
            It started {{ $value }} times in 30 minutes. Read the last lines of its log before each start: they name the
            cause and what to do. Check also whether the system ended it for its use of memory.

      - alert: SextonGatewayRestartLoop
        expr: max by (job, namespace) (sexton_alarms{kind="restart_loop", member="0"}) > 0
        labels:
          severity: warning
        annotations:
          summary: 'A gateway of {{ $labels.job }} restarts again and again'
          description: >-
            `sexton status` names it. Read the last lines of its log before each start, and check whether the system ended it
            for its use of memory.

      - alert: SextonMemberWithoutLeader
        expr: sexton_has_leader == 0 and on (job, namespace) max by (job, namespace) (sexton_has_leader) == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'Node {{ $labels.instance }} of {{ $labels.job }} does not find the leader that other nodes know'
          description: >-
            Check the network between this node and the others. If its address has changed, its log names the members that
            do not have the new one: see docs/operating/members.md. If it is a new member, add it with
            `sexton member add --address HOST:PORT`.

      - alert: SextonNoFaultTolerance
        expr: max by (job, namespace) (sexton_alarms{kind="no_fault_tolerance"}) > 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: 'If {{ $labels.job }} loses one more member, all writes stop'
          description: >-
            `sexton status` names the members that are unreachable or cannot store, or says that too few vote. Stop no other
            member. If the disk of a member is lost, replace the member: see docs/operating/members.md.

      - alert: SextonMemberUnreachable
        expr: max by (job, namespace, member) (sexton_alarms{kind="member_unreachable"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'Member {{ $labels.member }} of {{ $labels.job }} is unreachable'
          description: >-
            It is down or disconnected, or its handshake fails: `sexton status` shows what the leader sees. Once it is connected,
            it catches up without further action. If its disk is lost, replace the member: see docs/operating/members.md.

      - alert: SextonMemberBehind
        expr: max by (job, namespace, member) (sexton_alarms{kind="member_behind"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'Member {{ $labels.member }} of {{ $labels.job }} has not caught up'
          description: >-
            It cannot store new writes, so stop no other member. `sexton member list` shows its progress. If it makes none,
            check its disk, and its network with large packets (MTU).

      - alert: SextonMembersDisconnected
        expr: max by (job, namespace, member) (sexton_alarms{kind="members_disconnected"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'Member {{ $labels.member }} of {{ $labels.job }} does not hear another member, or cannot reach its peer port'
          description: >-
            The leader hears both, but without this leader an election may fail. `sexton status` shows who hears whom. Look
            at the network between the two members.

      - alert: SextonFrequentElections
        expr: >-
          max by (job, namespace) (changes(sexton_term[1h])) > 5
          or max by (job, namespace) (sexton_alarms{kind="frequent_elections"}) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.job }} keeps electing a new leader'
          description: >-
            Writes pause during each election. Usual causes are a slow disk, a node without enough CPU, and an unstable
            network: compare the disk, the event loop and the connections of the nodes on the dashboard.

      - alert: SextonPeerRefused
        expr: >-
          sum by (job, namespace, instance, peer, cause) (increase(sexton_peer_refusals_total[15m])) > 0
          and on (job, namespace, instance, peer, cause) last_over_time(sexton_peer_refusals_total[3m])
          unless sum by (job, namespace, instance, peer, cause) (increase(sexton_peer_refusals_total[3m])) == 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: 'Node {{ $labels.instance }} of {{ $labels.job }} refuses messages of peer {{ $labels.peer }}: {{ $labels.cause }}'
          description: >-
            Peer 0 stands for every sender that is not a member. The log of the node describes the first refusal of each
            kind. Usually a node has the settings of another cluster or member, was removed, or has lost its disk.

      - alert: SextonDigestMismatch
        expr: max by (job, namespace, member) (sexton_alarms{kind="digest_mismatch"}) > 0
        labels:
          severity: critical
        annotations:
          summary: 'The catalog of member {{ $labels.member }} of {{ $labels.job }} differs from that of the leader'
          description: >-
            `sexton status` shows which side a majority agrees with. The other side stops with exit status 88. Copy its data
            directory first, because that is needed to find the cause. Its last message explains how it rejoins as a new member.

      - alert: SextonCommittedEntriesLost
        expr: max by (job, namespace, member) (sexton_alarms{kind="committed_entries_lost"}) > 0
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.job }} has lost acknowledged writes that member {{ $labels.member }} still holds'
          description: >-
            Keep the data directory of this member: it may be the only copy. Do not replace the member and do not resume
            purges before you have followed docs/operating/backup.md#an-outdated-catalog.

      - alert: SextonInsecure
        expr: max by (job, namespace, member) (sexton_alarms{kind="insecure"}) > 0
        for: 1h
        labels:
          severity: info
        annotations:
          summary: 'Member {{ $labels.member }} of {{ $labels.job }} runs without TLS or access control'
          description: >-
            Whoever reaches its port can do what the message in `sexton status` says. Set the TLS flags and an access file:
            see docs/operating/security.md.

  - name: sexton-access
    rules:
      - alert: SextonCertificateInvalid
        expr: max by (job, namespace, member) (sexton_alarms{kind="certificate_invalid"}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'The certificate of member {{ $labels.member }} of {{ $labels.job }} cannot be used for new connections'
          description: >-
            `sexton status` and the log of the node name the cause: dates, usages, names or chain. Replace the files.
            The node reads them again within 10 seconds. Do not restart it before, because only its open connections
            still work.

      - alert: SextonCertificateExpiring
        expr: max by (job, namespace, member) (sexton_alarms{kind="certificate_expiring"}) > 0
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: 'The certificate of member {{ $labels.member }} of {{ $labels.job }}, or its authority, expires soon'
          description: >-
            `sexton status` says which one, and when. Replace the files; the node needs no restart. For certificates
            that are short-lived on purpose, shorten `--certificate-expiry-alarm`.

      - alert: SextonClientAuthorityExpiring
        expr: sexton_certificate_expiry_timestamp_seconds{kind="other_authority"} - time() < 21 * 86400
        for: 1h
        labels:
          severity: info
        annotations:
          summary: 'An authority that node {{ $labels.instance }} of {{ $labels.job }} trusts expires in {{ $value | humanizeDuration }}'
          description: >-
            Clients with a certificate of this authority are refused from then on. Add its successor to
            `--tls-client-ca-file`, and remove it from that file when no client needs it.

      - alert: SextonFileRefused
        expr: max by (job, namespace, member) (sexton_alarms{kind="file_refused"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'Member {{ $labels.member }} of {{ $labels.job }} has refused a replaced file, and uses the old one'
          description: >-
            `sexton status` names the file and the cause. Until it is corrected, a token that was withdrawn in it still
            works, and the node may not start again.

      - alert: SextonSettingsDiffer
        expr: max by (job, namespace) (sexton_alarms{kind="settings_differ"}) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: 'The members of {{ $labels.job }} do not share a setting, the bucket or the backup location'
          description: >-
            What the cluster does depends on which member leads. `sexton status` names the member and the difference.

      - alert: SextonAccessFilesDiffer
        expr: max by (job, namespace) (sexton_alarms{kind="access_files_differ"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'The members of {{ $labels.job }} admit different callers'
          description: >-
            A credential that was withdrawn may still work at one member. `sexton status` names the members. Give all of
            them the current access file, key files, client CA file and cluster secrets.

      - alert: SextonIssuerUnreachable
        expr: max by (job, namespace, member) (sexton_alarms{kind="issuer_unreachable"}) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: 'Member {{ $labels.member }} of {{ $labels.job }} cannot fetch the keys of an issuer of JWTs'
          description: >-
            `sexton status` names the issuer and the cause. The node uses the last keys for 24 hours, or until it
            restarts. After that it refuses all tokens of this issuer.

      - alert: SextonAccessLogFailed
        expr: max by (job, namespace, member) (sexton_alarms{kind="access_log_failed"}) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: 'Member {{ $labels.member }} of {{ $labels.job }} cannot write its access log'
          description: >-
            `sexton status` shows the cause. Create the directory of `--access-log`, correct its permissions, or free
            space. The node keeps 16 MiB of lines in memory, and writes them as soon as it can.

      - alert: SextonWebhookFailed
        expr: max by (job, namespace, member) (sexton_alarms{kind="webhook_failed"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'Member {{ $labels.member }} of {{ $labels.job }} cannot post to its webhook'
          description: >-
            `sexton status` shows the cause. Correct the URL in `--alarm-webhook`, or the network to the receiver. Then
            `sexton doctor --test-webhook` ends the alert.

  - name: sexton-clocks
    rules:
      - alert: SextonTimeUnknown
        expr: max by (job, namespace) (sexton_alarms{kind="time_unknown"}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.job }} does not know the time: nothing is written or purged'
          description: >-
            The clocks of two members differ, and there is no third one to decide. Correct the wrong clock, or start another
            member. Work then resumes without further action.

      - alert: SextonClockOffset
        expr: max by (job, namespace, member) (sexton_alarms{kind="clock_offset"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'The clock of member {{ $labels.member }} of {{ $labels.job }} is wrong (0 = the object store)'
          description: >-
            `sexton status` shows by how much. Repair time synchronisation there. One wrong clock changes no deadline, but a
            second one may.

      - alert: SextonCommittedTimeAhead
        expr: max by (job, namespace) (sexton_alarms{kind="committed_time_ahead"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.job }} has recorded times in the future: purges and deadlines come later'
          description: >-
            Most clocks of the members were wrong together. Check time synchronisation on every member. `sexton status` shows
            until when the effect lasts: see "Wrong clocks" in docs/operating/troubleshooting.md.

  - name: sexton-resources
    rules:
      - alert: SextonDiskNearlyFull
        expr: max by (job, namespace, member) (sexton_alarms{kind="disk_nearly_full"}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'The disk of member {{ $labels.member }} of {{ $labels.job }} is nearly full'
          description: >-
            Make room on the disk of its data directory, or enlarge it. A node that cannot write stops with exit status 81.
            Never delete files in the data directory.

      - alert: SextonDiskFillsUp
        expr: >-
          predict_linear(sexton_disk_free_bytes[6h], 86400) < 0
          and sexton_disk_free_bytes < 0.5 * sexton_disk_size_bytes
          unless sexton_disk_free_bytes > 24 * (sexton_disk_free_bytes offset 1h - sexton_disk_free_bytes)
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: 'The disk of node {{ $labels.instance }} of {{ $labels.job }} will be full within a day'
          description: >-
            Compare `sexton_storage_size_bytes` with the used space: if Sexton is not the cause, another program on this
            machine is. Make room, or enlarge the disk.

      - alert: SextonDiskStalled
        expr: max by (job, namespace, member) (sexton_alarms{kind="disk_stalled"}) > 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: 'Member {{ $labels.member }} of {{ $labels.job }} cannot store its data safely'
          description: >-
            A write hangs, or its data directory has lost a file that a restart needs: `sexton status` says which, and what to
            do. Stop no member before you have read that.

      - alert: SextonCallsRefused
        expr: max by (job, namespace, member) (sexton_alarms{kind="calls_refused"}) > 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: 'Member {{ $labels.member }} of {{ $labels.job }} is overloaded, and refuses calls'
          description: >-
            Slow down the clients that call most, or give the member more CPU time. Refused calls changed nothing, and can be repeated.

      - alert: SextonSessionsRefused
        expr: max by (job, namespace) (sexton_alarms{kind="sessions_refused"}) > 0
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.job }} refuses sessions to writers'
          description: >-
            There are too many sessions, or writers still belong to the cluster from before a restore. `sexton status` names
            the nodes and the remedy.

      - alert: SextonDiskVerySlow
        expr: max by (job, namespace, member) (sexton_alarms{kind="disk_slow"}) > 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: 'Each write to the disk of member {{ $labels.member }} of {{ $labels.job }} takes a second or longer'
          description: >-
            Look for another program that uses the disk, or move the data directory to a faster one.

      - alert: SextonDiskSlow
        expr: >-
          histogram_quantile(0.99,
          sum by (job, namespace, instance, le) (rate(sexton_disk_sync_duration_seconds_bucket[10m]))) > 0.25
          and on (job, namespace, instance) last_over_time(sexton_disk_sync_duration_seconds_bucket[3m])
          unless histogram_quantile(0.99,
          sum by (job, namespace, instance, le) (rate(sexton_disk_sync_duration_seconds_bucket[3m]))) <= 0.25
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: 'The disk of node {{ $labels.instance }} of {{ $labels.job }} is slow'
          description: >-
            One synced write of 100 takes {{ $value | humanizeDuration }} or longer; 10 ms is usual for a poor disk. Look for
            another program that uses the disk, or move the data directory to a faster one. Until then, let another member
            lead: `sexton leader transfer`.

      - alert: SextonEventLoopSlow
        expr: >-
          histogram_quantile(0.99,
          sum by (job, namespace, instance, le) (rate(sexton_event_loop_lag_seconds_bucket[10m]))) > 0.25
          and on (job, namespace, instance) last_over_time(sexton_event_loop_lag_seconds_bucket[3m])
          unless histogram_quantile(0.99,
          sum by (job, namespace, instance, le) (rate(sexton_event_loop_lag_seconds_bucket[3m]))) <= 0.25
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: 'Node {{ $labels.instance }} of {{ $labels.job }} does not get enough CPU'
          description: >-
            Its timers are late by {{ $value | humanizeDuration }} or more. A leader that is late by an election timeout
            loses its leadership. Remove a CPU limit, or move other programs away from this machine.

      - alert: SextonLogLinesDropped
        expr: increase(sexton_log_lines_dropped_total[15m]) > 0
        labels:
          severity: warning
        annotations:
          summary: 'Node {{ $labels.instance }} of {{ $labels.job }} cannot write its log'
          description: >-
            The disk of the log is full, or the program that reads the log has stopped. The node continues to run, but the
            next fault will leave no trace.

      - alert: SextonInternalErrors
        # A series begins with its first error, which increase() does not see. One that returns unchanged after failed
        # scrapes is not new.
        expr: >-
          sum by (job, namespace, instance, method)
          (increase(sexton_grpc_requests_total{code=~"INTERNAL|UNKNOWN|DATA_LOSS"}[15m])) > 0
          or sum by (job, namespace, instance, method)
          (sexton_grpc_requests_total{code=~"INTERNAL|UNKNOWN|DATA_LOSS"}
          unless sexton_grpc_requests_total{code=~"INTERNAL|UNKNOWN|DATA_LOSS"} offset 15m
          unless (sexton_grpc_requests_total{code=~"INTERNAL|UNKNOWN|DATA_LOSS"}
          == last_over_time(sexton_grpc_requests_total{code=~"INTERNAL|UNKNOWN|DATA_LOSS"}[1d] offset 15m)
          unless on (job, namespace, instance) up offset 15m == 1))
        labels:
          severity: warning
        annotations:
          summary: 'Node {{ $labels.instance }} of {{ $labels.job }} answers {{ $labels.method }} with an unexpected error'
          description: >-
            This is a fault in Sexton. Keep the log of the node, which has the error with its stack, and report it.

  - name: sexton-purges
    rules:
      - alert: SextonPurgesAwaitApproval
        expr: max by (job, namespace) (sexton_alarms{kind="purges_await_approval"}) > 0
        labels:
          severity: critical
        annotations:
          summary: 'More streams of {{ $labels.job }} were deleted than the budget of its policy allows'
          description: >-
            `sexton status` names who deleted them. The streams over the budget wait for an admin, but the others are
            purged when their grace period ends. If the deletes were not intended, revoke the token, run `sexton purge
            pause --all`, and undelete the streams. Otherwise approve them.

      - alert: SextonGracePeriodRaised
        expr: max by (job, namespace) (sexton_alarms{kind="grace_period_raised"}) > 0
        labels:
          severity: warning
        annotations:
          summary: 'Streams of {{ $labels.job }} were deleted with less than the minimum grace period'
          description: >-
            They got the minimum of the policy instead. `sexton status` names who deleted them. If that was not
            intended, undelete them before the grace period ends: `sexton stream undelete NAME`.

      # Critical, because a stolen token that stays within the policy raises no other alert.
      - alert: SextonGracePeriodShort
        expr: max by (job, namespace) (sexton_alarms{kind="grace_period_short"}) > 0
        labels:
          severity: critical
        annotations:
          summary: 'Streams of {{ $labels.job }} were deleted with less than the default grace period'
          description: >-
            `sexton status` names who deleted them, and when the next purge begins. If that was not intended, revoke the
            token, find the streams with `sexton stream list --state deleted`, and run `sexton stream undelete NAME` for each.
            Otherwise `sexton purge approve NAME` ends the alert.

      - alert: SextonPurgeBlocked
        expr: max by (job, namespace) (sexton_alarms{kind="purge_blocked"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'Purges of {{ $labels.job }} are blocked and need an operator'
          description: >-
            `sexton purge list --phase BLOCKED` shows the streams and the causes. If a deleted stream still gets events,
            it names the sender: keep the stream with `sexton stream undelete NAME`, or drop it with
            `sexton purge now NAME --discard-new-writes`. Other causes are access, object lock, no bucket, or a new
            stream beside old objects. Remove such a cause, then run `sexton purge retry NAME`.

      - alert: SextonPurgeOverdue
        expr: max by (job, namespace) (sexton_alarms{kind="purge_overdue"}) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: 'A purge or a sweep of {{ $labels.job }} makes no progress'
          description: >-
            `sexton status` names the stream and the cause. The purge continues by itself when the cause is removed.

      - alert: SextonStoreNotReady
        expr: max by (job, namespace) (sexton_alarms{kind="storage_not_ready"}) > 0
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.job }} purges nothing, because its object store is not ready'
          description: >-
            `sexton status` shows the error of the store, or the members that do not share the bucket of the leader. Purges resume
            without further action when the cause is removed.

      - alert: SextonForeignMarker
        expr: max by (job, namespace) (sexton_alarms{kind="foreign_marker"}) > 0
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.job }} purges nothing, because its bucket lacks the marker of this cluster'
          description: >-
            The bucket may belong to another cluster, or its volume may be missing. `sexton status` says what the leader has
            found, and what to do.

      - alert: SextonPurgesPausedAfterRestore
        expr: max by (job, namespace) (sexton_alarms{kind="purges_paused_after_restore"}) > 0
        labels:
          severity: critical
        annotations:
          summary: 'Writers and purges of {{ $labels.job }} wait, because its catalog may be outdated'
          description: >-
            If `sexton status` names a newer backup, restore it. Otherwise adopt the lost streams with `sexton adopt --all`.
            Then `sexton purge resume --all` admits the writers. Follow docs/operating/backup.md#an-outdated-catalog.

      - alert: SextonRecoveryUnfinished
        expr: max by (job, namespace) (sexton_alarms{kind="recovery_unfinished"}) > 0
        labels:
          severity: warning
        annotations:
          summary: 'The catalog of {{ $labels.job }} has gone back in time, and earlier deletes are paused'
          description: >-
            Repeat the lost undeletes, holds, pauses and policy changes. Then run `sexton purge finish-recovery`, which
            without `--yes` only shows what is left. Follow docs/operating/backup.md#an-outdated-catalog.

      - alert: SextonPurgesStopped
        expr: >-
          max by (job, namespace) (sexton_alarms{kind="purges_stopped"}
          unless on (job, namespace, instance) sexton_purges_stopped{reason="paused"} == 1) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.job }} purges nothing, and no operator has paused it'
          description: >-
            `sexton status` shows the reason: the leader cannot check the backups or compare its bucket, or the catalogs of the
            members differ.

      - alert: SextonPurgesPaused
        expr: max by (job, namespace) (sexton_purges_paused) == 1
        for: 6h
        labels:
          severity: info
        annotations:
          summary: 'An operator paused the purges of {{ $labels.job }} more than six hours ago'
          description: >-
            Deleted streams keep their objects. When the reason for the pause is gone, run `sexton purge resume --all`.

      - alert: SextonStoreErrors
        expr: >-
          sum by (job, namespace) (rate(sexton_purge_requests_total{outcome!~"ok|stopped|throttled|precondition_failed"}[5m]))
          / sum by (job, namespace) (rate(sexton_purge_requests_total[5m])) > 0.1
          unless sum by (job, namespace)
          (rate(sexton_purge_requests_total{outcome!~"ok|stopped|throttled|precondition_failed"}[3m])) == 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: '{{ $value | humanizePercentage }} of the requests of {{ $labels.job }} to the object store fail'
          description: >-
            Sexton tries again, but purges are slow. `sexton purge list` shows the last error of each purge. Check the object
            store and the permissions of the credentials.

      - alert: SextonBackupsFail
        expr: max by (job, namespace) (sexton_alarms{kind="backup_overdue"}) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: 'Scheduled backups of {{ $labels.job }} fail, or another cluster uses their location'
          description: >-
            `sexton status` shows the cause. Until a backup succeeds, a rollback would lose new holds and undeletes unnoticed.

      - alert: SextonStorageNotWritable
        expr: max by (job, namespace) (sexton_alarms{kind="storage_not_writable"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'The object store of {{ $labels.job }} accepts no writes'
          description: >-
            It may be full. Purges continue. `sexton status` shows the error, and what Sexton does without meanwhile.

      - alert: SextonMemberWithoutStore
        expr: max by (job, namespace, member) (sexton_alarms{kind="member_without_store"}) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: 'Member {{ $labels.member }} of {{ $labels.job }} cannot use the object store as a leader must'
          description: >-
            `sexton status` shows the cause. Correct it before this member has to lead.

  - name: sexton-parseable
    rules:
      - alert: SextonIngestNodeDown
        expr: max by (job, namespace) (sexton_alarms{kind="ingest_node_down"}) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: 'The helper or a gateway of {{ $labels.job }} has a problem with a Parseable node'
          description: >-
            `sexton status` names the node and the cause: it is down, refuses the login, uses another store, or needs a
            restart. Give up only a node that will not return, with `sexton parseable release URL`.

      - alert: SextonGatewayWithoutNodes
        expr: max by (job, namespace) (sexton_alarms{kind="gateway_without_nodes"}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'A gateway of {{ $labels.job }} lacks a working node, so events or queries are at risk'
          description: >-
            `sexton status` names the gateway, the node and the cause. Start or repair the node, or correct the gateway's flags.

      # Two rules share this name, because only a missing gateway stops ingestion.
      - alert: SextonHelperOrGatewayGone
        expr: max by (job, namespace, kind) (sexton_alarms{kind="gateway_gone"}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'No gateway reports to {{ $labels.job }}: clients may be unable to reach Parseable'
          description: >-
            Start a gateway, or see its log. If you have removed the last one on purpose, run
            `sexton parseable release gateway`.

      - alert: SextonHelperOrGatewayGone
        expr: max by (job, namespace, kind) (sexton_alarms{kind="helper_gone"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'The helper does not report to {{ $labels.job }}, and purges wait'
          description: >-
            Start the helper, or see its log. If it runs without a node that was removed for good, run
            `sexton parseable release URL`.

      - alert: SextonDeletePending
        expr: max by (job, namespace) (sexton_alarms{kind="delete_pending"}) > 0
        labels:
          severity: critical
        annotations:
          summary: 'Parseable is erasing a kept stream of {{ $labels.job }}, or does so at its next start'
          description: >-
            `sexton status` names the stream and its marker. Do not start or restart Parseable before that marker is
            removed: see docs/parseable/check.md.

      - alert: SextonRetentionNotSuspended
        expr: max by (job, namespace) (sexton_alarms{kind="retention_not_suspended"}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Parseable's retention may delete days of a held stream of {{ $labels.job }}"
          description: >-
            `sexton status` names the node and the cause. Start the helper if it is down. A node that is down runs its
            retention as soon as it starts: first read docs/parseable/alarms.md.

      - alert: SextonRetentionNotRestored
        expr: max by (job, namespace) (sexton_alarms{kind="retention_not_restored"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Parseable's retention of a released stream of {{ $labels.job }} may still be suspended"
          description: >-
            No day of that stream expires meanwhile. `sexton status` names the node and the cause: see
            docs/parseable/alarms.md.

      - alert: SextonClientsStillSending
        expr: max by (job, namespace) (sexton_alarms{kind="clients_still_sending"}) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: 'Clients still send to deleted streams of {{ $labels.job }}, and their purges wait'
          description: >-
            `sexton purge list` names the streams and the nodes that the clients reach. Stop the clients, or give up what they
            send: `sexton purge retry NAME --discard-new-writes`.

      - alert: SextonHotTierRemains
        expr: max by (job, namespace) (sexton_alarms{kind="hot_tier_remains"}) > 0
        labels:
          severity: info
        annotations:
          summary: 'A query node may keep data of {{ $labels.job }} in its hot tier, although it was purged'
          description: >-
            `sexton status` names the query nodes, and the folders to remove. The alert ends a day after the purge.

  - name: sexton-residue
    rules:
      - alert: SextonLateObjects
        # The count belongs to the cluster. An hour ago its pods may have had other addresses, or may have been down.
        expr: >-
          max by (job, namespace) (sexton_late_objects_deleted)
          - (max by (job, namespace) (sexton_late_objects_deleted offset 1h)
          or max by (job, namespace) (last_over_time(sexton_late_objects_deleted[1d] offset 1h))) > 0
        labels:
          severity: info
        annotations:
          summary: 'A writer wrote {{ $value }} objects to purged streams of {{ $labels.job }}'
          description: >-
            A sweep has removed them. The writer has keys to the bucket but no session: use the client library there, or the
            helper for Parseable. `sexton purge history` shows the streams.

      - alert: SextonStreamReborn
        expr: max by (job, namespace) (sexton_alarms{kind="stream_reborn"}) > 0
        for: 5m
        labels:
          severity: info
        annotations:
          summary: 'Purged streams of {{ $labels.job }} have objects again'
          description: >-
            Nothing of them is deleted. `sexton status` names each stream, and whether it was adopted or why not. Stop its
            clients before you delete it again.

      - alert: SextonResidueFound
        expr: >-
          sum by (job, namespace, kind)
          (sexton_audit_found_objects{kind=~"residue|purged_prefix|unfinished_upload"}
          and on (job, namespace, instance) (sexton_audit_last_complete_timestamp_seconds
          == on (job, namespace) group_left max by (job, namespace) (sexton_audit_last_complete_timestamp_seconds))) > 0
          unless on (job, namespace)
          max by (job, namespace) (max_over_time(sexton_scan_last_complete_timestamp_seconds[5m]))
          > max by (job, namespace) (sexton_audit_last_complete_timestamp_seconds)
        labels:
          severity: info
        annotations:
          summary: 'The last audit of {{ $labels.job }} found {{ $value }} objects that no stream owns: {{ $labels.kind }}'
          description: >-
            `sexton audit` lists them. `sexton adopt --all --as deleted --grace-period 7d` shows what can be purged; with
            `--yes` it is purged after a week. The alert ends with the next complete audit that finds nothing, or with the next
            complete scan, which raises SextonScanFoundResidue if the residue is still there.

  # The scan's alarms are absent for a moment when the leader changes. `max_over_time` keeps the alert firing.
  - name: sexton-scan
    rules:
      - alert: SextonHeldStreamsDamaged
        expr: max by (job, namespace) (max_over_time(sexton_alarms{kind="held_streams_damaged"}[5m])) > 0
        labels:
          severity: critical
        annotations:
          summary: 'The last scan of {{ $labels.job }} found damage in held streams'
          description: >-
            Data that must be kept may be lost. `sexton check` shows the effect, the cause and the remedy. Restore it before
            old versions expire. After a repair, `sexton usage --scan` ends the alert.

      - alert: SextonStreamsDamaged
        expr: max by (job, namespace) (max_over_time(sexton_alarms{kind="streams_damaged"}[5m])) > 0
        labels:
          severity: warning
        annotations:
          summary: 'The last scan of {{ $labels.job }} found damage in live streams'
          description: >-
            Queries may be wrong or fail, or retention does not work. `sexton check` shows the effect, the cause and the remedy.
            After a repair, `sexton usage --scan` ends the alert.

      - alert: SextonScanFoundResidue
        expr: max by (job, namespace) (max_over_time(sexton_alarms{kind="residue_found"}[5m])) > 0
        labels:
          severity: info
        annotations:
          summary: 'The last scan of {{ $labels.job }} found objects that no stream needs'
          description: >-
            `sexton audit` lists them. `sexton adopt --all --as deleted --grace-period 7d` shows what can be purged. After the
            adoption, `sexton usage --scan` ends the alert.

      - alert: SextonStreamsUnchecked
        expr: max by (job, namespace) (max_over_time(sexton_alarms{kind="streams_unchecked"}[5m])) > 0
        labels:
          severity: info
        annotations:
          summary: 'Some streams of {{ $labels.job }} are too large to be checked for damage'
          description: >-
            `sexton check` names the file or the day that exceeds a limit. Verify that data with a query.

      - alert: SextonScanFailing
        expr: max by (job, namespace) (max_over_time(sexton_alarms{kind="scan_failing"}[5m])) > 0
        labels:
          severity: warning
        annotations:
          summary: 'Scans of the bucket of {{ $labels.job }} keep failing, or are overdue'
          description: >-
            Damage and residue may go unnoticed. `sexton status` shows the reason. Check the object store and the permissions of
            the credentials.

      - alert: SextonScanResultsNotStored
        expr: max by (job, namespace) (sexton_scan_store_failing == 1)
        for: 1h
        labels:
          severity: info
        annotations:
          summary: '{{ $labels.job }} cannot keep the results of its scans in the bucket, or cannot remove old ones'
          description: >-
            The history of storage use is lost with the leader, or old copies pile up. `sexton usage` shows the reason. The nodes
            must be able to write, read and delete below `.sexton/scan/`.

  # Parseable's gateway has its own metrics, at /sexton/metrics.
  - name: sexton-gateway
    rules:
      - alert: SextonGatewayWithoutCatalog
        expr: sexton_gateway_state_known == 0 and sexton_gateway_ready == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'The gateway {{ $labels.instance }} cannot follow the catalog, and refuses creates and deletes'
          description: >-
            It still forwards events, also to streams whose delete it has missed. Its status on stdout shows the reason. If
            `sexton status` shows a leader, check the network, the token and the certificates of the gateway.

      - alert: SextonGatewayRefusesEvents
        expr: sexton_gateway_ready == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'The gateway {{ $labels.instance }} refuses all events, because it cannot follow the catalog or reaches no ingest node'
          description: >-
            Its page /sexton/readyz shows the reason, and `sexton status` shows the cluster. To let events pass without the catalog,
            start the gateway without `--stale-after` and without `--unknown-streams refuse`.
