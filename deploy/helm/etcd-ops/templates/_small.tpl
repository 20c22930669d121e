{{/* Returns the number of /metrics ports in the small profile. Each container has its own port, starting at 9100. */}}
{{- define "etcd-ops.smallPorts" }}8{{ end }}

{{/*
Returns the Deployment of the small profile, whose one pod has the containers of all .deployments. Each container keeps its own NATS user, mounts and limits.
*/}}
{{- define "etcd-ops.onePod" -}}
{{- $object := deepCopy (first .deployments) }}
{{- $containers := list }}
{{- $volumes := dict }}
{{- $limitsStorage := false }}
{{- range .deployments }}
{{- if get (default dict (first .spec.template.spec.containers).resources.limits) "ephemeral-storage" }}{{ $limitsStorage = true }}{{ end }}
{{- end }}
{{- range $index, $deployment := .deployments }}
{{- $pod := $deployment.spec.template.spec }}
{{- $container := first $pod.containers }}
{{- $port := add 9100 $index }}
{{- $_ := set $container "ports" (list (dict "name" (printf "http-%d" $index) "containerPort" $port)) }}
{{- $_ := set $container "env" (append $container.env (dict "name" "ETCD_OPS_HTTP_PORT" "value" (toString $port))) }}
{{- range list $container.startupProbe $container.livenessProbe $container.readinessProbe }}{{ $_ := set .httpGet "port" $port }}{{ end }}
{{- /* The startup probe allows more time, because all containers start at once on a node that may have only one core. */}}
{{- $_ := set $container.startupProbe "failureThreshold" 150 }}
{{- if not (hasKey $.resources $container.name) }}{{ $_ := set $container.resources "requests" (dict "cpu" "20m" "memory" "80Mi") }}{{ end }}
{{- range $volume := $pod.volumes }}
{{- /* The kubelet limits the whole pod to the sum of its containers' limits (podEphemeralStorageLimitEviction), so each container with a spool needs a limit. */}}
{{- if and $limitsStorage (eq $volume.name "spool") (not (get (default dict $container.resources.limits) "ephemeral-storage")) }}
{{- $limit := dig "requests" "ephemeral-storage" "" $container.resources | default $volume.emptyDir.sizeLimit }}
{{- $_ := set $container "resources" (merge (deepCopy $container.resources) (dict "limits" (dict "ephemeral-storage" $limit) "requests" (dict "ephemeral-storage" "0"))) }}
{{- end }}
{{- if hasKey $volume "emptyDir" }}
{{- $own := printf "%s-%s" $container.name $volume.name }}
{{- range $container.volumeMounts }}{{ if eq .name $volume.name }}{{ $_ := set . "name" $own }}{{ end }}{{ end }}
{{- $_ := set $volume "name" $own }}
{{- end }}
{{- $_ := set $volumes $volume.name $volume }}
{{- end }}
{{- $containers = append $containers $container }}
{{- end }}
{{- $_ := set $object.metadata "name" "services" }}
{{- range list $object.metadata.labels $object.spec.selector.matchLabels $object.spec.template.metadata.labels }}
{{- $_ := set . "app.kubernetes.io/component" "services" }}
{{- end }}
{{- /* Only one pod at a time can use the restorer's volume claim. */}}
{{- $_ := set $object.spec "strategy" (dict "type" "Recreate") }}
{{- $_ := set $object.spec "replicas" 1 }}
{{- $pod := unset $object.spec.template.spec "topologySpreadConstraints" }}
{{- if .readsSecrets }}{{ $_ := set $pod "serviceAccountName" "etcd-ops-services" }}{{ end }}
{{- $_ := set $pod "terminationGracePeriodSeconds" 60 }}
{{- $_ := set $pod "containers" $containers }}
{{- $_ := set $pod "volumes" list }}
{{- range keys $volumes | sortAlpha }}{{ $_ := set $pod "volumes" (append $pod.volumes (get $volumes .)) }}{{ end }}
{{- toYaml $object }}
{{- end }}
