# kubectl apply -k deploy/kubernetes
#
# Before that, build and push the image and name it below, edit config.yaml, and create the credentials
# (secret.example.yaml shows how). StatefulSet start ordinals need Kubernetes 1.31 or newer.
#
# When the pods are ready, set the policy once. It is a part of the replicated state, and not of these manifests:
#
#   kubectl -n sexton exec sexton-1 -- \
#     sexton policy set --if-unset --default-grace-period 7d --min-grace-period 1d --max-purges-per-hour 20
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
    newTag: 1.5.0
