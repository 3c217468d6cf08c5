# Steps 1 and 2 of a restore (docs/operating/backup.md#restore) in Kubernetes, with Helm or without. They turn logs-eu-1 into
# logs-eu-2. The new cluster gets its own folder on each volume, so the old files stay where they are.
#
# First set the members' image in the pod below. It reads the backups with their ConfigMap and Secret. If they also need a
# ServiceAccount, a label or a volume to reach the store, add those. If a node is dead, declare it out of service: see
# "A dead node" in docs/operating/kubernetes.md. Then replace each volume that is lost, or cannot leave a dead node, here the
# second. The pod of such a volume is Pending. The first command checks that, so a pod that runs keeps its volume.
#
#   pod=sexton-2
#   kubectl -n sexton wait --for 'jsonpath={.status.phase}=Pending' pod/$pod --timeout 10s &&
#     kubectl -n sexton delete pvc/data-$pod pod/$pod --force --wait=false &&
#     kubectl -n sexton wait --for create pod/$pod --timeout 5m &&
#     kubectl -n sexton wait --for condition=PodScheduled pod/$pod --timeout 5m
#
# 1. Stop the members of the old cluster, and start one such pod for each volume.
#
#   kubectl -n sexton get configmap sexton -o 'jsonpath={.data.SEXTON_CLUSTER_ID}' | grep -x logs-eu-1 &&
#     kubectl -n sexton scale statefulset sexton --replicas 0 &&
#     kubectl -n sexton wait --for delete pod/sexton-1 pod/sexton-2 pod/sexton-3 --timeout 5m &&
#     for id in 1 2 3; do sed "s/ORDINAL/$id/" deploy/kubernetes/restore/pod.yaml | kubectl -n sexton apply -f -; done &&
#     kubectl -n sexton wait --for condition=Ready pod/restore-1 pod/restore-2 pod/restore-3 --timeout 5m
#
# 2. Save a backup from each volume that has survived, here the first, and copy it to every pod. After an earlier restore, give
#    the folder of that one.
#
#   kubectl -n sexton exec restore-1 -- sexton backup save --from-data-dir /var/lib/sexton /backups/last.backup &&
#     kubectl -n sexton cp restore-1:/backups/last.backup last-1.backup &&
#     for id in 1 2 3; do kubectl -n sexton cp last-1.backup restore-$id:/backups/last-1.backup; done
#
#    Compare all of those with the scheduled backups. The last line names the one to restore.
#
#   kubectl -n sexton exec restore-1 -- sexton backup list /backups/last-1.backup
#
# 3. Restore each member from that backup. If you repeat the restore, choose another folder.
#
#   backup=logs-eu-1-20261221T041500Z.recent.backup peers=sexton-peers.sexton.svc:7401
#   restore() {
#     kubectl -n sexton exec restore-$1 -- sexton restore $backup --cluster-id logs-eu-2 --member-id $1 \
#       --members 1=sexton-1.$peers,2=sexton-2.$peers,3=sexton-3.$peers --data-dir /var/lib/sexton/logs-eu-2
#   }
#   restore 1 && restore 2 && restore 3 && kubectl -n sexton delete pod restore-1 restore-2 restore-3
#
# 4. Start the members with the new settings, and with the ids 1 to 3. With Helm, use the chart of the running release:
#
#   helm upgrade sexton deploy/helm/sexton -n sexton --reuse-values --set memberIds.1=1,memberIds.2=2,memberIds.3=3 \
#     --set settings.SEXTON_CLUSTER_ID=logs-eu-2 --set settings.SEXTON_DATA_DIR=/var/lib/sexton/logs-eu-2 \
#     --set settings.SEXTON_TAKE_OVER_BUCKET_FROM=logs-eu-1
#
#    Keep these values, and never roll back to an earlier revision: it would start the old cluster.
#    Without Helm, put the three settings into config.yaml, set the ids there back, remove SEXTON_JOIN, and apply the manifests:
#
#   kubectl apply -k deploy/kubernetes
#
# 5. Wait for the members. Then read the end of step 2 in the guide, and continue. The helper and the gateways follow the new
#    cluster by themselves, but each gateway refuses connections for a second or two when it does.
#
#   kubectl -n sexton rollout status statefulset/sexton --timeout 10m
apiVersion: v1
kind: Pod
metadata:
  name: restore-ORDINAL
spec:
  automountServiceAccountToken: false
  enableServiceLinks: false
  securityContext:
    runAsNonRoot: true
    runAsUser: 1000
    runAsGroup: 1000
    fsGroup: 1000
    fsGroupChangePolicy: OnRootMismatch
    seccompProfile:
      type: RuntimeDefault
  containers:
    - name: restore
      image: sexton
      imagePullPolicy: IfNotPresent
      command: [tini, --, sleep, infinity]
      envFrom:
        - configMapRef:
            name: sexton
        - secretRef:
            name: sexton-object-store
            optional: true
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities:
          drop: [ALL]
      volumeMounts:
        - name: data
          mountPath: /var/lib/sexton
        - name: backups
          mountPath: /backups
  volumes:
    - name: data
      persistentVolumeClaim:
        claimName: data-sexton-ORDINAL
    - name: backups
      emptyDir: {}
