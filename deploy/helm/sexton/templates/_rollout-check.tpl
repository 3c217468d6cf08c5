{{- /*
Fails an upgrade that would stop a second member while one is down. Kubernetes restarts the pods from the highest number down,
without looking at the lower ones, and the disruption budget does not apply to that.

A change of `memberIds` alone restarts no member, and passes. So do `helm template`, where `lookup` finds nothing, and `helm rollback`, which renders no template.
*/ -}}
{{- define "sexton.checkRollout" -}}
{{- $release := .root.Release }}
{{- $live := lookup "apps/v1" "StatefulSet" $release.Namespace $release.Name }}
{{- $restartsMembers := ne .checksum (dig "spec" "template" "metadata" "annotations" "checksum/pod" "" $live) }}
{{- /* With fewer than two ready members, there is no majority to lose. */}}
{{- $isOneDown := eq (dig "status" "readyReplicas" 0 $live | int) 2 }}
{{- /* The override names one revision, so that it ends by itself although --reuse-values keeps it. */}}
{{- $isOverridden := eq (.root.Values.allowOutageInRevision | int) $release.Revision }}
{{- if and $restartsMembers $isOneDown (not $isOverridden) }}
  {{- /* If pod 3 is down, the rollout begins with it, and waits for it. */}}
  {{- range $number := list 1 2 }}
    {{- $name := printf "%s-%d" $release.Name $number }}
    {{- $pod := lookup "v1" "Pod" $release.Namespace $name }}
    {{- $isReady := false }}
    {{- range dig "status" "conditions" list $pod }}
      {{- $isReady = or $isReady (and (eq .type "Ready") (eq .status "True")) }}
    {{- end }}
    {{- if not $isReady }}
      {{- fail (printf `%s is not ready, and this upgrade would stop a second member, which leaves no majority. Nothing was changed. First bring that member back, promote it if it has no vote, or replace it: see "A dead node" in docs/operating/kubernetes.md. If this upgrade is the repair, or if you accept that writes stop while each other member restarts, add --set allowOutageInRevision=%d` $name $release.Revision) }}
    {{- end }}
  {{- end }}
{{- end }}
{{- end -}}
