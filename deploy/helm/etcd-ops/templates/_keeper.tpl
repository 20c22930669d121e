{{/*
Returns the Deployment `keeper`, which sets NATS up again after NATS has lost its data. It reuses the pod template of the Job `apply`.
A separate Deployment is needed because a release may have no operator, and no other service has the required NATS credentials.
*/}}
{{- define "etcd-ops.keeper" -}}
{{- $metadata := set (deepCopy .metadata) "name" "keeper" }}
{{- $template := deepCopy .spec.template }}
{{- range list $metadata.labels $template.metadata.labels }}{{ $_ := set . "app.kubernetes.io/component" "keeper" }}{{ end }}
{{- $_ := unset $template.spec "restartPolicy" }}
{{- $container := set (first $template.spec.containers) "name" "keeper" }}
{{- $_ := set $container "args" (append $container.args "--when-empty") }}
{{- $_ := set $container.resources "requests" (dict "cpu" "10m" "memory" "80Mi") }}
{{- $selector := dict "matchLabels" (pick $template.metadata.labels "app.kubernetes.io/name" "app.kubernetes.io/component") }}
{{- $spec := dict "replicas" 1 "selector" $selector "template" $template }}
{{- toYaml (dict "apiVersion" "apps/v1" "kind" "Deployment" "metadata" $metadata "spec" $spec) }}
{{- end }}
