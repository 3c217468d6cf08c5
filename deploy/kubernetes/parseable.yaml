# The helper and the gateway for a Parseable that you run. Before you add this file to kustomization.yaml:
#
# - Create the Secrets sexton-parseable and sexton-operator: see "Beside Parseable" in docs/operating/kubernetes.md.
# - Put the URLs of your nodes into both `args`. The helper finds each ingest pod by its P_INGESTOR_ENDPOINT, and must reach every
#   one. For a Parseable that runs as one process, use --standalone-node=URL and --node=URL instead.
#   Give full names, with your cluster's domain.
#
# Clients and the console then use the Service sexton-gateway. Let only these pods and Parseable's own reach its nodes: a delete
# that reaches a node directly cannot be undone.

# One helper is enough, and a second one does no harm. Kubernetes can therefore replace it while its node is silent.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: sexton-helper
  labels:
    app.kubernetes.io/name: sexton-helper
spec:
  replicas: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: sexton-helper
  template:
    metadata:
      labels:
        app.kubernetes.io/name: sexton-helper
        sexton.io/client: 'true'
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 60
      securityContext:
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 1000
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile:
          type: RuntimeDefault
      # Purges wait for the helper, so it leaves a failed node after 30 s instead of the default 5 minutes.
      tolerations:
        - { key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 30 }
        - { key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 30 }
      containers:
        - name: helper
          image: sexton
          imagePullPolicy: IfNotPresent
          args:
            - parseable
            - sync
            - --output=json
            - --discover=http://query.parseable.svc.cluster.local:8000
          terminationMessagePolicy: FallbackToLogsOnError
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          env:
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            - name: SEXTON_ENDPOINTS
              value: >-
                sexton-1.sexton-peers.$(POD_NAMESPACE).svc:7401,sexton-2.sexton-peers.$(POD_NAMESPACE).svc:7401,sexton-3.sexton-peers.$(POD_NAMESPACE).svc:7401
            - name: SEXTON_TLS_CA_FILE
              value: /etc/sexton/tls/ca.crt
            - name: SEXTON_TOKEN_FILE
              value: /etc/sexton/token/token
            - name: P_USERNAME
              valueFrom:
                secretKeyRef:
                  name: sexton-parseable
                  key: P_USERNAME
            - name: P_PASSWORD
              valueFrom:
                secretKeyRef:
                  name: sexton-parseable
                  key: P_PASSWORD
          resources:
            limits:
              memory: 512Mi
            requests:
              cpu: 50m
              memory: 128Mi
          volumeMounts:
            - name: tls
              mountPath: /etc/sexton/tls
              readOnly: true
            - name: token
              mountPath: /etc/sexton/token
              readOnly: true
      volumes:
        # Without the key in this Secret: whoever has it is a member.
        - name: tls
          secret:
            secretName: sexton-tls
            items:
              - key: ca.crt
                path: ca.crt
        - name: token
          secret:
            secretName: sexton-operator
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: sexton-gateway
  labels:
    app.kubernetes.io/name: sexton-gateway
spec:
  replicas: 2
  selector:
    matchLabels:
      app.kubernetes.io/name: sexton-gateway
  template:
    metadata:
      labels:
        app.kubernetes.io/name: sexton-gateway
        sexton.io/client: 'true'
      annotations:
        prometheus.io/path: /sexton/metrics
        prometheus.io/port: '8080'
        prometheus.io/scrape: 'true'
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 60
      securityContext:
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 1000
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile:
          type: RuntimeDefault
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: sexton-gateway
      containers:
        - name: gateway
          image: sexton
          imagePullPolicy: IfNotPresent
          args:
            - parseable
            - gateway
            - --output=json
            - --listen=0.0.0.0:8080
            - --ingest=http://ingest-0.ingest.parseable.svc.cluster.local:8000,http://ingest-1.ingest.parseable.svc.cluster.local:8000
            - --query=http://query.parseable.svc.cluster.local:8000
          ports:
            - name: http
              containerPort: 8080
          livenessProbe:
            httpGet:
              path: /sexton/livez
              port: http
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # By default the gateway stays ready while Sexton has no majority, and forwards events.
          readinessProbe:
            httpGet:
              path: /sexton/readyz
              port: http
            periodSeconds: 5
            timeoutSeconds: 3
            failureThreshold: 3
          # The Service needs a moment to stop sending connections to a pod that ends.
          lifecycle:
            preStop:
              sleep:
                seconds: 5
          terminationMessagePolicy: FallbackToLogsOnError
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          env:
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            - name: SEXTON_ENDPOINTS
              value: >-
                sexton-1.sexton-peers.$(POD_NAMESPACE).svc:7401,sexton-2.sexton-peers.$(POD_NAMESPACE).svc:7401,sexton-3.sexton-peers.$(POD_NAMESPACE).svc:7401
            - name: SEXTON_TLS_CA_FILE
              value: /etc/sexton/tls/ca.crt
            - name: SEXTON_TOKEN_FILE
              value: /etc/sexton/token/token
          resources:
            limits:
              memory: 1Gi
            requests:
              cpu: 250m
              memory: 256Mi
          volumeMounts:
            - name: tls
              mountPath: /etc/sexton/tls
              readOnly: true
            - name: token
              mountPath: /etc/sexton/token
              readOnly: true
      volumes:
        # Without the key in this Secret: whoever has it is a member.
        - name: tls
          secret:
            secretName: sexton-tls
            items:
              - key: ca.crt
                path: ca.crt
        - name: token
          secret:
            secretName: sexton-operator
---
# The address for Parseable's clients and its console.
apiVersion: v1
kind: Service
metadata:
  name: sexton-gateway
  labels:
    app.kubernetes.io/name: sexton-gateway
spec:
  selector:
    app.kubernetes.io/name: sexton-gateway
  ports:
    - name: http
      port: 8080
      targetPort: http
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: sexton-gateway
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      app.kubernetes.io/name: sexton-gateway
