# The settings that all members share. Settings that differ between pods are in statefulset.yaml, and the
# credentials are in Secrets. A change here takes effect when the pods restart: see "Restart the members" in
# docs/operating/kubernetes.md.
apiVersion: v1
kind: ConfigMap
metadata:
  name: sexton
data:
  SEXTON_CLUSTER_ID: logs-eu-1
  SEXTON_OBJECT_STORE: s3://parseable-logs?endpoint=https://s3.example.internal&region=eu-central-1&path-style=true
  # Backups are kept below .sexton/backups/ in that bucket. A separate bucket is better, because it survives the loss of the first.
  # SEXTON_BACKUP_TO: s3://logs-backup/sexton?endpoint=https://s3.example.internal&region=eu-central-1&path-style=true
  SEXTON_LOG_LEVEL: info
  # The leader's scan of the bucket for damage, residue and storage use. 'off': only on request.
  SEXTON_SCAN_EVERY: 24h
  SEXTON_SCAN_REQUESTS_PER_SECOND: '50'
---
# Which member each pod runs on an empty volume. A volume that has been used keeps its member, even if its entry is outdated.
# A pod reads its entry when it starts, so a change here restarts no other member.
# "Replace a member" in docs/operating/kubernetes.md gives an entry the new SEXTON_MEMBER_ID and the second line SEXTON_JOIN=true.
apiVersion: v1
kind: ConfigMap
metadata:
  name: sexton-members
data:
  sexton-1: |
    SEXTON_MEMBER_ID=1
  sexton-2: |
    SEXTON_MEMBER_ID=2
  sexton-3: |
    SEXTON_MEMBER_ID=3
