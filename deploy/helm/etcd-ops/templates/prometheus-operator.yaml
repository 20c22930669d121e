{{- if .Values.prometheusOperator.enabled }}
{{- $top := . }}
{{- range $path, $_ := .Files.Glob "files/kubernetes/prometheus-operator/{service-monitor,prometheus-rule}.yaml" }}
{{- range splitList "\n---\n" ($top.Files.Get $path) }}
{{- $object := fromYaml . }}
{{- include "etcd-ops.adopt" (dict "object" $object "top" $top) }}
{{- if ne $object.kind "Service" }}
{{- range $name, $value := $top.Values.prometheusOperator.labels }}{{ $_ := set $object.metadata.labels $name $value }}{{ end }}
{{- end }}
{{- if and (include "etcd-ops.settings" $top | fromYaml).small (has $object.kind (list "Service" "ServiceMonitor")) }}
{{- /* In the small profile, each container has its own port. Prometheus ignores port names that no container uses. */}}
{{- range $index := until (include "etcd-ops.smallPorts" . | atoi) }}
{{- $name := printf "http-%d" $index }}
{{- if eq $object.kind "Service" }}
{{- $_ := set $object.spec "ports" (append $object.spec.ports (dict "name" $name "port" (add 9200 $index) "targetPort" $name)) }}
{{- else }}
{{- $_ := set $object.spec "endpoints" (append $object.spec.endpoints (merge (dict "port" $name) (first $object.spec.endpoints))) }}
{{- end }}
{{- end }}
{{- end }}
---
{{ toYaml $object }}
{{- end }}
{{- end }}
{{- end }}
