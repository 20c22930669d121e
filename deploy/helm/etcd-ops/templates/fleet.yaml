{{- if .Values.fleet.enabled }}
{{- $top := . }}
{{- $values := .Values.fleet }}
{{- if not $values.config.clusters }}{{ fail "fleet.config.clusters: name at least one cluster" }}{{ end }}
{{- $config := deepCopy $values.config }}
{{- /* Only adds to what 240 fulls keep; beside a retention of the values it could change their meaning. */}}
{{- if not (contains "retention:" (toYaml $config)) }}
{{- $config = merge $config (dict "defaults" (dict "retention" (dict "pointInTimeWindowMs" "7d" "deltaRetention" "with-base"))) }}
{{- end }}
{{- $clusters := toYaml $config }}
{{- /* Jobs cannot be changed: with the clusters, the names of their config map and of the job change. */}}
{{- $hash := printf "%s%v%v%s" $clusters $values.nats $values.console.enabled .Chart.AppVersion | sha256sum | trunc 10 }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: clusters-{{ $hash }}
  namespace: {{ .Release.Namespace }}
data:
  clusters.yaml: |
    {{- $clusters | nindent 4 }}
{{- $isWriting := and $values.console.enabled $values.console.writers }}
{{- $files := "files/kubernetes/{settings,apply,scheduler,watcher,uploader,garbage-collector,maintainer,restorer,disruption-budgets,network-policies}.yaml" }}
{{- range $path, $_ := .Files.Glob $files }}
{{- range splitList "\n---\n" ($top.Files.Get $path) }}
{{- $object := fromYaml . }}
{{- $name := $object.metadata.name }}
{{- include "etcd-ops.adopt" (dict "object" $object "top" $top) }}
{{- if eq $object.kind "ConfigMap" }}
{{- $settings := dict "ETCD_OPS_NATS_URL" $values.nats.url "NATS_REPLICAS" (toString $values.nats.replicas) "ETCD_OPS_LOG_LEVEL" $values.logLevel }}
{{- $_ := set $object "data" $settings }}
{{- else if eq $object.kind "Job" }}
{{- $_ := set $object.metadata "name" (printf "%s-%s" $name $hash) }}
{{- $container := first $object.spec.template.spec.containers }}
{{- if $values.console.enabled }}{{ $_ := set $container "args" (append $container.args "--console") }}{{ end }}
{{- range $object.spec.template.spec.volumes }}
{{- if eq .name "clusters" }}{{ $_ := set .configMap "name" (printf "clusters-%s" $hash) }}{{ end }}
{{- end }}
{{- else if eq $object.kind "Deployment" }}
{{- if hasKey $values.replicas $name }}{{ $_ := set $object.spec "replicas" (get $values.replicas $name) }}{{ end }}
{{- with get $values.resources $name }}{{ $_ := set (first $object.spec.template.spec.containers) "resources" . }}{{ end }}
{{- if and (eq $name "restorer") $isWriting }}
{{- $pod := $object.spec.template.spec }}
{{- $container := first $pod.containers }}
{{- $sources := list }}
{{- range $cluster, $secret := $values.console.writers }}
{{- $items := list }}
{{- range list "endpoints" "username" "password" "ca.crt" "tls.crt" "tls.key" }}
{{- $items = append $items (dict "key" . "path" (printf "%s/%s" $cluster .)) }}
{{- end }}
{{- /* Optional, because not every etcd needs all of them. */}}
{{- $sources = append $sources (dict "secret" (dict "name" $secret "optional" true "items" $items)) }}
{{- end }}
{{- $_ := set $container "env" (append $container.env (dict "name" "ETCD_OPS_UNDELETE_AUTH_DIR" "value" "/writers")) }}
{{- $_ := set $container "volumeMounts" (append $container.volumeMounts (dict "name" "writers" "mountPath" "/writers" "readOnly" true)) }}
{{- $_ := set $pod "volumes" (append $pod.volumes (dict "name" "writers" "projected" (dict "defaultMode" 288 "sources" $sources))) }}
{{- end }}
{{- end }}
---
{{ toYaml $object }}
{{- end }}
{{- end }}
{{- end }}
