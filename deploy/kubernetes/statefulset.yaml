# Three members. Volumes are never deleted automatically, because a member that has lost its disk must return as a
# new member and not under its old id: see "Replace a member" in docs/operating/kubernetes.md.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: sexton
  labels:
    app.kubernetes.io/name: sexton
spec:
  serviceName: sexton-peers
  replicas: 3
  # Member ids start at 1. With this setting the pods are sexton-1 to sexton-3.
  ordinals:
    start: 1
  # Start all pods together. In order, the second pod would wait until the first is ready, but the first is
  # ready only when a majority runs. An update restarts one pod at a time, from the highest number down,
  # and does not look at the lower ones.
  podManagementPolicy: Parallel
  updateStrategy:
    type: RollingUpdate
  # A new pod has a new address, and is ready once the leader has found it. The third member must find it too before the
  # next pod stops, but the name servers of Kubernetes often keep the old address for 30 s.
  minReadySeconds: 30
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Retain
    whenScaled: Retain
  selector:
    matchLabels:
      app.kubernetes.io/name: sexton
  template:
    metadata:
      labels:
        app.kubernetes.io/name: sexton
      annotations:
        prometheus.io/scrape: 'true'
        prometheus.io/port: '7411'
        prometheus.io/path: /metrics
    spec:
      automountServiceAccountToken: false
      # Off, because the Service `sexton` would add SEXTON_PORT and similar variables to the environment, from
      # which the settings are read.
      enableServiceLinks: false
      # After SIGTERM the node transfers leadership, finishes calls in flight and closes the database.
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: sexton
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: sexton
      containers:
        - name: sexton
          image: sexton
          imagePullPolicy: IfNotPresent
          # As in the image, and the id of the member from a file.
          command:
            [
              tini,
              --,
              node,
              --no-memory-reducer,
              --env-file=/etc/sexton/members/$(POD_NAME),
              /app/dist/cli/main.js,
            ]
          args: [serve]
          envFrom:
            - configMapRef:
                name: sexton
            - secretRef:
                name: sexton-object-store
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            # The id in the file counts only for a volume that was never used.
            - name: SEXTON_PREFER_STORED_ID
              value: 'true'
            - name: SEXTON_PEER_PORT_OFFSET
              value: '20'
            - name: SEXTON_ADVERTISE
              value: $(POD_NAME).sexton-peers.$(POD_NAMESPACE).svc:7401
            - name: SEXTON_MEMBERS
              value: >-
                1=sexton-1.sexton-peers.$(POD_NAMESPACE).svc:7401,2=sexton-2.sexton-peers.$(POD_NAMESPACE).svc:7401,3=sexton-3.sexton-peers.$(POD_NAMESPACE).svc:7401
            # For the command line in this pod. By default, it expects all three members on this machine.
            - name: SEXTON_ENDPOINTS
              value: 127.0.0.1:7401
          ports:
            - name: grpc
              containerPort: 7401
            - name: http
              containerPort: 7411
            - name: peer
              containerPort: 7421
          # Five minutes, because a node verifies all checksums of its log when it opens it, and because the
          # first start waits for the other members.
          startupProbe:
            httpGet:
              path: /livez
              port: http
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 60
          # Allows many failures, because a restart helps only if the process hangs.
          livenessProbe:
            httpGet:
              path: /livez
              port: http
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # Makes a linearizable read. Ready means that this member has a vote, and reaches a leader with a majority.
          readinessProbe:
            httpGet:
              path: /readyz?voter
              port: http
            periodSeconds: 5
            timeoutSeconds: 3
            failureThreshold: 2
          # If a node refuses to start, its last log lines say what to do. Keep them in the pod's status.
          terminationMessagePolicy: FallbackToLogsOnError
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          # No CPU limit: a throttled leader ticks late and loses its leadership.
          resources:
            requests:
              cpu: 500m
              memory: 512Mi
            limits:
              memory: 1Gi
          volumeMounts:
            - name: data
              mountPath: /var/lib/sexton
            - name: members
              mountPath: /etc/sexton/members
              readOnly: true
      volumes:
        - name: members
          configMap:
            name: sexton-members
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 10Gi
