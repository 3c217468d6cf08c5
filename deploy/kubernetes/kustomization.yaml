# "Without Helm" in docs/operating/kubernetes.md has the commands. Create the Secrets first: the pods do not start without them.
# Name your image below, and edit config.yaml. Beside Parseable, also follow parseable.yaml.
# For webhooks, add SEXTON_ALARM_WEBHOOK and SEXTON_NOTICE_WEBHOOK to the Secret sexton-object-store.
# StatefulSet start ordinals need Kubernetes 1.31 or newer.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: sexton
labels:
  - pairs:
      app.kubernetes.io/part-of: sexton
resources:
  - namespace.yaml
  - config.yaml
  - services.yaml
  - statefulset.yaml
  - pod-disruption-budget.yaml
  - network-policy.yaml
  # The helper and the gateway for a Parseable. Edit the file first.
  # - parseable.yaml
images:
  - name: sexton
    newTag: 4.0.0
