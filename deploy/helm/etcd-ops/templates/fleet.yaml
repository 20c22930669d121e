{{- $settings := include "etcd-ops.settings" . | fromYaml }}
{{- if $settings.fleet }}
{{- $top := . }}
{{- $values := .Values.fleet }}
{{- if not (or $values.config.clusters $settings.store $settings.operator) }}
{{- fail "fleet: set store.bucket, or list at least one cluster in fleet.config.clusters" }}
{{- end }}
{{- /* A changed default must never switch to another NATS, which would have neither the registered clusters nor the changes that are not yet uploaded. */}}
{{- $running := dig "data" "ETCD_OPS_NATS_URL" $settings.natsUrl (lookup "v1" "ConfigMap" .Release.Namespace "settings") }}
{{- if and (ne $running $settings.natsUrl) (not $values.nats.url) (not (hasKey $values.nats "bundled")) }}
{{- fail (printf "fleet.nats: this upgrade would disconnect the fleet from the NATS at %s; set url to keep that NATS, or set bundled to confirm the switch" $running) }}
{{- end }}
{{- $config := deepCopy $values.config }}
{{- if ne (.Values.preset | default "none") "none" }}{{ $config = merge $config (dict "preset" .Values.preset) }}{{ end }}
{{- /* These defaults only keep more than the 240 full snapshots do. They are skipped if the values set a retention, whose meaning they could change. */}}
{{- if and (eq ($config.preset | default "none") "none") (not (contains "retention:" (toYaml $config))) }}
{{- $config = merge $config (dict "defaults" (dict "retention" (dict "pointInTimeWindowMs" "7d" "deltaRetention" "with-base"))) }}
{{- end }}
{{- if and $settings.store (dig "defaults" "store" dict $config) }}{{ fail "the store is configured twice; set either store or fleet.config.defaults.store" }}{{ end }}
{{- with $settings.store }}{{ $config = merge $config (dict "defaults" (dict "store" .)) }}{{ end }}
{{- with dig "recipients" list (default dict .Values.store) }}{{ $config = merge $config (dict "defaults" (dict "encryption" (dict "recipients" .))) }}{{ end }}
{{- if hasKey (default dict .Values.store) "encrypt" }}{{ $_ := set $config "defaults" (set (default dict $config.defaults) "encrypt" false) }}{{ end }}
{{- /* NATS reserves this much disk space for each cluster. The operator's resources have the same default. */}}
{{- if $settings.bundledNats }}{{ $config = merge $config (dict "defaults" (dict "eventBytesMax" "256MiB")) }}{{ end }}
{{- $clusters := toYaml $config }}
{{- $environment := dict "ETCD_OPS_NATS_URL" $settings.natsUrl "NATS_REPLICAS" (toString $settings.natsReplicas) "ETCD_OPS_LOG_LEVEL" $values.logLevel }}
{{- /* A Job is immutable, so the names of the Job and its ConfigMap change whenever anything that the Job uses changes. */}}
{{- $ofPods := list (include "etcd-ops.placement" .Values) .Values.podLabels .Values.podAnnotations }}
{{- $hash := list $clusters $environment $values.console.enabled .Values.image .Values.imagePullSecrets .Chart.AppVersion $settings.natsTlsSecret $ofPods | toJson | sha256sum | trunc 10 }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: clusters-{{ $hash }}
  namespace: {{ .Release.Namespace }}
data:
  clusters.yaml: |
    {{- $clusters | nindent 4 }}
{{- $writers := and $values.console.enabled $values.console.writers | default dict }}
{{- $kubeTargets := $values.kubeTargets | default dict }}
{{- $inOnePod := list }}
{{- $readers := list }}
{{- $files := "files/kubernetes/{settings,apply,scheduler,watcher,uploader,garbage-collector,maintainer,restorer,disruption-budgets,network-policies}.yaml" }}
{{- range $path, $_ := .Files.Glob $files }}
{{- range splitList "\n---\n" ($top.Files.Get $path) }}
{{- $object := fromYaml . }}
{{- $name := $object.metadata.name }}
{{- $isWanted := true }}
{{- include "etcd-ops.adopt" (dict "object" $object "top" $top) }}
{{- if eq $object.kind "ConfigMap" }}
{{- $_ := set $object "data" $environment }}
{{- else if eq $object.kind "ServiceAccount" }}
{{- with $values.serviceAccountAnnotations }}{{ $_ := set $object.metadata "annotations" . }}{{ end }}
{{- else if eq $object.kind "PersistentVolumeClaim" }}
{{- /* The claim is kept on uninstall, because it may hold the only restored copy. A new release with the same name reuses it. */}}
{{- $_ := set $object.metadata "annotations" (dict "helm.sh/resource-policy" "keep") }}
{{- with dig "restored" "size" "" $values }}{{ $_ := set $object.spec.resources.requests "storage" . }}{{ end }}
{{- with dig "restored" "className" "" $values }}{{ $_ := set $object.spec "storageClassName" . }}{{ end }}
{{- else if eq $object.kind "PodDisruptionBudget" }}
{{- $isWanted = not $settings.small }}
{{- else if eq $object.kind "NetworkPolicy" }}
{{- $isWanted = $settings.networkPolicies }}
{{- include "etcd-ops.adaptPolicy" (dict "object" $object "top" $top "settings" $settings) }}
{{- else if eq $object.kind "Job" }}
{{- $_ := set $object.metadata "name" (printf "%s-%s" $name $hash) }}
{{- $container := first $object.spec.template.spec.containers }}
{{- if $values.console.enabled }}{{ $_ := set $container "args" (append $container.args "--console") }}{{ end }}
{{- include "etcd-ops.trustNats" (dict "pod" $object.spec.template.spec "secret" $settings.natsTlsSecret) }}
{{- if $settings.natsTlsSecret }}{{ $_ := set $container "args" (append $container.args "--nats-cacert=$(ETCD_OPS_NATS_CA_FILE)") }}{{ end }}
{{- range $object.spec.template.spec.volumes }}
{{- if eq .name "clusters" }}{{ $_ := set .configMap "name" (printf "clusters-%s" $hash) }}{{ end }}
{{- end }}
---
{{ include "etcd-ops.keeper" $object }}
{{- else if eq $object.kind "Deployment" }}
{{- $pod := $object.spec.template.spec }}
{{- $container := first $pod.containers }}
{{- if hasKey $values.replicas $name }}{{ $_ := set $object.spec "replicas" (get $values.replicas $name) }}{{ end }}
{{- with get $values.resources $name }}{{ $_ := set $container "resources" . }}{{ end }}
{{- with $size := get (default dict $values.spoolSize) $name }}
{{- range $pod.volumes }}{{ if eq .name "spool" }}{{ $_ := set .emptyDir "sizeLimit" $size }}{{ end }}{{ end }}
{{- range $container.env }}{{ if eq .name "ETCD_OPS_SPOOL_SIZE_LIMIT" }}{{ $_ := set . "value" $size }}{{ end }}{{ end }}
{{- end }}
{{- if eq $name "scheduler" }}
{{- /* Restart the scheduler when the limits change, so that it retries the tasks that failed under the old limits. */}}
{{- $limits := list (default dict $values.spoolSize) $values.resources }}
{{- include "etcd-ops.annotatePods" (dict "object" $object "name" "checksum/limits" "value" (toJson $limits | sha256sum)) }}
{{- end }}
{{- /* Environment variables are read only at start-up, so this checksum restarts the pods when they change. */}}
{{- include "etcd-ops.annotatePods" (dict "object" $object "name" "checksum/settings" "value" (toYaml $environment | sha256sum)) }}
{{- $_ := merge $object.spec.template.metadata.labels (include "etcd-ops.identityLabels" $settings | fromJson) }}
{{- include "etcd-ops.mountStore" (dict "pod" $pod "secret" $settings.storeSecret) }}
{{- include "etcd-ops.trustNats" (dict "pod" $pod "secret" $settings.natsTlsSecret) }}
{{- if and $settings.operator (ne $name "scheduler") }}
{{- $component := ternary "services" $name $settings.small }}
{{- $readers = append $readers $component | uniq }}
{{- include "etcd-ops.readSecrets" (dict "pod" $pod "account" (printf "etcd-ops-%s" $component)) }}
{{- end }}
{{- if and (eq $name "restorer") (or $writers $kubeTargets) }}
{{- $sources := list }}
{{- range $cluster, $secret := $writers }}
{{- $items := list }}
{{- range list "endpoints" "username" "password" "ca.crt" "tls.crt" "tls.key" }}
{{- $items = append $items (dict "key" . "path" (printf "%s/%s" $cluster .)) }}
{{- end }}
{{- /* The Secret is optional, because not every etcd needs all of these keys. */}}
{{- $sources = append $sources (dict "secret" (dict "name" $secret "optional" true "items" $items)) }}
{{- end }}
{{- range $cluster, $targets := $kubeTargets }}
{{- range $target, $source := $targets }}
{{- $item := dict "key" ($source.key | default "kubeconfig") "path" (printf "%s/%s.kubeconfig" $cluster $target) }}
{{- /* The Secret is optional, so that the restorer still starts after a target's Secret was deleted. */}}
{{- $sources = append $sources (dict "secret" (dict "name" $source.secret "optional" true "items" (list $item))) }}
{{- end }}
{{- end }}
{{- $_ := set $container "env" (append $container.env (dict "name" "ETCD_OPS_UNDELETE_AUTH_DIR" "value" "/writers")) }}
{{- $_ := set $container "volumeMounts" (append $container.volumeMounts (dict "name" "writers" "mountPath" "/writers" "readOnly" true)) }}
{{- $_ := set $pod "volumes" (append $pod.volumes (dict "name" "writers" "projected" (dict "defaultMode" 288 "sources" $sources))) }}
{{- end }}
{{- $isWanted = not $settings.small }}
{{- if and $settings.small $object.spec.replicas }}{{ $inOnePod = append $inOnePod $object }}{{ end }}
{{- end }}
{{- if $isWanted }}
---
{{ toYaml $object }}
{{- end }}
{{- end }}
{{- end }}
{{- with $inOnePod }}
---
{{ include "etcd-ops.onePod" (dict "deployments" . "resources" $values.resources "readsSecrets" $settings.operator) }}
{{- end }}
{{- range $readers }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: etcd-ops-{{ . }}
  namespace: {{ $top.Release.Namespace }}
  labels: {{- include "etcd-ops.labels" $top | nindent 4 }}
  {{- with $values.serviceAccountAnnotations }}
  annotations: {{ toJson . }}
  {{- end }}
automountServiceAccountToken: false
{{- end }}
{{- $apiClients := $readers }}
{{- if $kubeTargets }}{{ $apiClients = append $apiClients (ternary "services" "restorer" $settings.small) | uniq }}{{ end }}
{{- if and $apiClients $settings.networkPolicies }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: to-api-server
  namespace: {{ .Release.Namespace }}
  labels: {{- include "etcd-ops.labels" . | nindent 4 }}
spec:
  podSelector:
    matchExpressions:
      - { key: app.kubernetes.io/component, operator: In, values: {{ toJson $apiClients }} }
  policyTypes: [Egress]
  egress:
    - ports:
        - { port: 443, protocol: TCP }
        - { port: 6443, protocol: TCP }
{{- end }}
{{- end }}
