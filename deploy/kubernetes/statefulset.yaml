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
        # Prometheus also needs the authority and a token: see "Prometheus" in docs/operating/kubernetes.md.
        prometheus.io/scrape: 'true'
        prometheus.io/scheme: https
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
      # The command line must reach this pod's member without a name server. The certificate has this name, but may lack 127.0.0.1.
      hostAliases:
        - ip: 127.0.0.1
          hostnames: [sexton.sexton.svc]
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
            - name: SEXTON_TLS_CERT_FILE
              value: /etc/sexton/tls/tls.crt
            - name: SEXTON_TLS_KEY_FILE
              value: /etc/sexton/tls/tls.key
            - name: SEXTON_TLS_CLIENT_CA_FILE
              value: /etc/sexton/tls/ca.crt
            # For the command line in this pod. The endpoint is this pod: see hostAliases.
            - name: SEXTON_TLS_CA_FILE
              value: /etc/sexton/tls/ca.crt
            - name: SEXTON_ENDPOINTS
              value: sexton.sexton.svc:7401
            - name: SEXTON_ACCESS_FILE
              value: /etc/sexton/access/access.json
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
              scheme: HTTPS
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 60
          # Allows many failures, because a restart helps only if the process hangs.
          livenessProbe:
            httpGet:
              path: /livez
              port: http
              scheme: HTTPS
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # Makes a linearizable read. Ready means that this member has a vote, and reaches a leader with a majority.
          readinessProbe:
            httpGet:
              path: /readyz?voter
              port: http
              scheme: HTTPS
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
            - name: tls
              mountPath: /etc/sexton/tls
              readOnly: true
            - name: access
              mountPath: /etc/sexton/access
              readOnly: true
      volumes:
        - name: members
          configMap:
            name: sexton-members
        - name: tls
          secret:
            secretName: sexton-tls
        - name: access
          secret:
            secretName: sexton-access
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 10Gi
