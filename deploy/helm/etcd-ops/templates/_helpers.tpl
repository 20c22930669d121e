{{/* Adapts an object from deploy/kubernetes to this release: sets its namespace, labels, image and pull secrets. */}}
{{- define "etcd-ops.adopt" -}}
{{- $object := .object }}
{{- $_ := set $object.metadata "namespace" .top.Release.Namespace }}
{{- $labels := dict "app.kubernetes.io/part-of" "etcd-ops" "app.kubernetes.io/managed-by" .top.Release.Service "app.kubernetes.io/instance" .top.Release.Name }}
{{- $_ := set $object.metadata "labels" (merge $labels (default dict $object.metadata.labels)) }}
{{- if has $object.kind (list "Deployment" "DaemonSet" "Job") }}
{{- $pod := $object.spec.template.spec }}
{{- with .top.Values.imagePullSecrets }}{{ $_ := set $pod "imagePullSecrets" . }}{{ end }}
{{- $container := first $pod.containers }}
{{- $_ := set $container "image" (include "etcd-ops.image" .top) }}
{{- $_ := set $container "imagePullPolicy" .top.Values.image.pullPolicy }}
{{- /* The DaemonSet uses the scheduling values of controlPlane, because it must run on the control-plane nodes. */}}
{{- $placement := ternary .top.Values.controlPlane .top.Values (eq $object.kind "DaemonSet") }}
{{- $together := dig "affinity" "podAffinity" dict $pod }}
{{- range $name, $value := include "etcd-ops.placement" $placement | fromYaml }}{{ $_ := set $pod $name $value }}{{ end }}
{{- /* The restorers stay on the node of their volume, unless the values set their own pod affinity or anti-affinity. */}}
{{- if and $together (not (pick (default dict $pod.affinity) "podAffinity" "podAntiAffinity")) }}{{ $_ := set $pod.affinity "podAffinity" $together }}{{ end }}
{{- /* The Job does not get the trusted CAs, because it connects only to NATS and a Job is immutable. */}}
{{- with and (ne $object.kind "Job") .top.Values.trustedCaConfigMap }}
{{- $_ := set $container "volumeMounts" (append $container.volumeMounts (dict "name" "trusted-ca" "mountPath" "/etc/ssl/certs" "readOnly" true)) }}
{{- $_ := set $pod "volumes" (append $pod.volumes (dict "name" "trusted-ca" "configMap" (dict "name" .))) }}
{{- end }}
{{- with and (ne $object.kind "Job") .top.Values.envFromSecret }}
{{- $_ := set $container "envFrom" (append (default list $container.envFrom) (dict "secretRef" (dict "name" .))) }}
{{- end }}
{{- $metadata := $object.spec.template.metadata }}
{{- $_ := set $metadata "labels" (merge $metadata.labels (default dict .top.Values.podLabels)) }}
{{- with .top.Values.podAnnotations }}{{ $_ := set $metadata "annotations" (merge (default dict $metadata.annotations) .) }}{{ end }}
{{- end }}
{{- end }}

{{/* Returns the scheduling fields of a pod from these values, as YAML. */}}
{{- define "etcd-ops.placement" -}}
{{- range $name, $value := pick . "nodeSelector" "tolerations" "affinity" "priorityClassName" }}
{{- if $value }}
{{ $name }}: {{ toJson $value }}
{{- end }}
{{- end }}
{{- end }}

{{/* Adds the annotation .name with .value to the pods of .object. */}}
{{- define "etcd-ops.annotatePods" -}}
{{- $metadata := .object.spec.template.metadata }}
{{- $_ := set $metadata "annotations" (merge (dict .name .value) (default dict $metadata.annotations)) }}
{{- end }}

{{/*
Returns the settings that follow from the values, as YAML. `store.bucket` changes other defaults only if it is set, so older values keep working.
`helm upgrade --reuse-values` keeps the defaults of the older chart, so any value that chart 0.2 did not have may be missing.
*/}}
{{- define "etcd-ops.settings" -}}
{{- $store := default dict .Values.store }}
{{- $fleet := .Values.fleet }}
{{- $nats := default dict $fleet.nats }}
{{- $hasStore := not (empty $store.bucket) }}
{{- $wantsOperator := dig "enabled" $hasStore (default dict .Values.operator) }}
{{- $isFleet := dig "enabled" (or $hasStore $wantsOperator) $fleet }}
{{- /* For compatibility, `fleet.enabled` without a bucket selects an external NATS in the namespace nats. */}}
{{- $isBundled := and $isFleet (dig "bundled" (and (not $nats.url) (or $hasStore (not $fleet.enabled))) $nats) }}
{{- $natsUrl := $nats.url | default (printf "nats://nats.%s.svc:4222" (ternary .Release.Namespace "nats" $isBundled)) }}
{{- $ownKeys := default dict .Values.controlPlane.store }}
{{- $isControlPlane := or (not (or $hasStore $wantsOperator)) (not (empty (or $ownKeys.existingSecret $ownKeys.accessKeyID $ownKeys.storageKey $ownKeys.sasToken $ownKeys.serviceAccountKey))) }}
{{- $isSmall := eq (default "" $fleet.profile) "small" }}
{{- if and $isBundled $nats.url }}{{ fail "fleet.nats: url and bundled cannot both be set; set url to use your own NATS, or bundled to install one" }}{{ end }}
{{- $hasTlsChoice := hasKey $nats "tls" }}
{{- if and $nats.tlsSecret $hasTlsChoice (not $nats.tls) }}{{ fail "fleet.nats: tlsSecret enables TLS, but tls is false; remove one of them" }}{{ end }}
{{- if and $isFleet $nats.tls (not $isBundled) (not $nats.tlsSecret) }}
{{- fail "fleet.nats.tls: the chart creates a certificate only for the NATS that it installs; for your own NATS, use a tls:// url, and put a private CA in tlsSecret" }}
{{- end }}
{{- $createsCertificate := and $isBundled (not $nats.tlsSecret) (dig "tls" true $nats) }}
{{- if and $store.recipients (hasKey $store "encrypt") }}{{ fail "store: set either recipients or encrypt" }}{{ end }}
{{- $ofChart := list "existingSecret" "accessKeyID" "secretAccessKey" "storageKey" "sasToken" "serviceAccountKey" "podIdentity" "allowedNamespaces" "recipients" "encrypt" }}
{{- $spec := dict }}
{{- range $name, $value := $store }}
{{- if and (not (has $name $ofChart)) (ne (toString $value) "") }}{{ $_ := set $spec $name $value }}{{ end }}
{{- end }}
{{- if $hasStore }}
{{- $ways := compact (list $store.existingSecret (or $store.accessKeyID $store.secretAccessKey) $store.storageKey $store.sasToken $store.serviceAccountKey $store.podIdentity) }}
{{- if or (ne (len $ways) 1) (ne (empty $store.accessKeyID) (empty $store.secretAccessKey)) }}
{{- fail "store: the bucket needs credentials from one source; set exactly one of: existingSecret; accessKeyID and secretAccessKey; storageKey; sasToken; serviceAccountKey; podIdentity" }}
{{- end }}
{{- if contains "/" $store.bucket }}{{ fail "store.bucket: set only the name of the bucket; put a directory in store.prefix, and the type of store in store.provider" }}{{ end }}
{{- $implied := include "etcd-ops.providerOfKeys" $store }}
{{- $spec = merge $spec (dict "provider" (default "S3" $implied)) }}
{{- if and $implied (ne $implied $spec.provider) }}{{ fail (printf "store: the credentials or the account are for the provider %s, but store.provider is %s" $implied $spec.provider) }}{{ end }}
{{- if and $store.accessKeyID (has $spec.provider (list "ABS" "GCS")) }}{{ fail (printf "store.accessKeyID: the provider %s does not use access keys" $spec.provider) }}{{ end }}
{{- if and (eq $spec.provider "ABS") (not (or $store.account $store.endpoint $store.existingSecret)) }}{{ fail "store: set store.account to the Azure storage account of the container" }}{{ end }}
{{- if not $store.podIdentity }}{{ $_ := set $spec "credentials" (dict "directory" "/store") }}{{ end }}
{{- else if compact (values (omit $store "allowedNamespaces")) }}
{{- fail "store: set store.bucket to the name of the bucket" }}
{{- end }}
controlPlane: {{ dig "enabled" $isControlPlane .Values.controlPlane }}
fleet: {{ $isFleet }}
operator: {{ and $isFleet $wantsOperator }}
small: {{ $isSmall }}
bundledNats: {{ $isBundled }}
natsUrl: {{ $natsUrl | quote }}
createsCertificate: {{ $createsCertificate }}
natsTlsSecret: {{ ternary "nats-certificate" (default "" $nats.tlsSecret) $createsCertificate | quote }}
natsReplicas: {{ $nats.replicas | default (ternary 1 3 (and $isSmall $isBundled)) }}
networkPolicies: {{ dig "networkPolicies" "enabled" true $fleet }}
{{- $prometheus := default dict .Values.prometheusOperator }}
{{- $isScraped := not (empty $prometheus.enabled) }}
prometheusNamespace: {{ $prometheus.namespace | default "monitoring" | quote }}
{{- $http := (default dict .Values.controlPlane.flags).http | default (ternary "0.0.0.0:9379" "" $isScraped) | toString }}
controlPlaneHttp: {{ $http | quote }}
scrapesControlPlane: {{ and $isScraped (not (regexMatch "^(127\\.|localhost:|\\[::1\\]:)" $http)) }}
store: {{ toJson $spec }}
{{- $hasSecret := and (not $store.podIdentity) (or $hasStore (not (empty $fleet.config.clusters))) }}
storeSecret: {{ ternary (default "store" $store.existingSecret) "" $hasSecret | quote }}
{{- end }}

{{/* Returns the labels that `etcd-ops.adopt` sets, for objects that are written as templates. */}}
{{- define "etcd-ops.labels" -}}
app.kubernetes.io/part-of: etcd-ops
app.kubernetes.io/managed-by: {{ .Release.Service }}
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end }}

{{- define "etcd-ops.image" -}}
{{ .Values.image.repository }}{{ with .Values.image.digest }}@{{ . }}{{ else }}:{{ default .Chart.AppVersion .Values.image.tag }}{{ end }}
{{- end }}

{{/* Mounts the Secret .secret as the volume `store` of .pod, or removes that volume if .secret is empty. */}}
{{- define "etcd-ops.mountStore" -}}
{{- $secret := .secret }}
{{- $volumes := list }}
{{- range .pod.volumes }}
{{- if ne .name "store" }}{{ $volumes = append $volumes . }}
{{- else if $secret }}{{ $_ := set .secret "secretName" $secret }}{{ $volumes = append $volumes . }}{{ end }}
{{- end }}
{{- $_ := set .pod "volumes" $volumes }}
{{- range .pod.containers }}
{{- $mounts := list }}
{{- range .volumeMounts }}{{ if or $secret (ne .name "store") }}{{ $mounts = append $mounts . }}{{ end }}{{ end }}
{{- $_ := set . "volumeMounts" $mounts }}
{{- end }}
{{- end }}

{{/* Returns a volume with the pod's service account token, so that the token can be mounted in selected containers only. */}}
{{- define "etcd-ops.tokenVolume" -}}
name: token
projected:
  sources:
    - serviceAccountToken: { path: token, expirationSeconds: 3600 }
    - configMap: { name: kube-root-ca.crt, items: [{ key: ca.crt, path: ca.crt }] }
{{- end }}

{{/*
Lets .pod read the Secrets that the operator's resources refer to, as the service account .account. The chart gives that account no
permissions, because the operator grants access to each Secret by name. Copies of the Secrets are kept only in memory.
*/}}
{{- define "etcd-ops.readSecrets" -}}
{{- $container := first .pod.containers }}
{{- $_ := set .pod "serviceAccountName" .account }}
{{- $_ := set $container "env" (append $container.env (dict "name" "ETCD_OPS_SECRETS_DIR" "value" "/secrets")) }}
{{- $token := dict "name" "token" "mountPath" "/var/run/secrets/kubernetes.io/serviceaccount" "readOnly" true }}
{{- $_ := set $container "volumeMounts" (concat $container.volumeMounts (list $token (dict "name" "secrets" "mountPath" "/secrets"))) }}
{{- $memory := dict "name" "secrets" "emptyDir" (dict "medium" "Memory" "sizeLimit" "64Mi") }}
{{- $_ := set .pod "volumes" (concat .pod.volumes (list (include "etcd-ops.tokenVolume" . | fromYaml) $memory)) }}
{{- end }}

{{/* Makes .pod trust the CA in .secret for NATS, and require TLS. The private key of the NATS servers is not mounted. */}}
{{- define "etcd-ops.trustNats" -}}
{{- if .secret }}
{{- $container := first .pod.containers }}
{{- $_ := set $container "env" (append $container.env (dict "name" "ETCD_OPS_NATS_CA_FILE" "value" "/nats-ca/ca.crt")) }}
{{- $_ := set $container "volumeMounts" (append $container.volumeMounts (dict "name" "nats-ca" "mountPath" "/nats-ca" "readOnly" true)) }}
{{- $source := dict "secretName" .secret "items" (list (dict "key" "ca.crt" "path" "ca.crt")) }}
{{- $_ := set .pod "volumes" (append .pod.volumes (dict "name" "nats-ca" "secret" $source)) }}
{{- end }}
{{- end }}

{{/* Returns the provider that the credentials in a store's values belong to. The result is empty for S3 and OSS credentials. */}}
{{- define "etcd-ops.providerOfKeys" -}}
{{- if .serviceAccountKey }}GCS{{ else if or .storageKey .sasToken .account }}ABS{{ end }}
{{- end }}

{{/* Returns the credentials in a store's values as the files of a credentials directory, in JSON. */}}
{{- define "etcd-ops.storeFiles" -}}
{{- $files := dict }}
{{- range $name, $value := pick . "accessKeyID" "secretAccessKey" "storageKey" "sasToken" }}{{ if $value }}{{ $_ := set $files $name $value }}{{ end }}{{ end }}
{{- with .serviceAccountKey }}{{ $_ := set $files "serviceaccount.json" . }}{{ end }}
{{- if and $files .account }}{{ $_ := set $files "storageAccount" .account }}{{ end }}
{{- toJson $files }}
{{- end }}

{{/* Returns the labels for a pod that uses the store, as JSON. On AKS, a pod gets a workload identity only if a label requests it. */}}
{{- define "etcd-ops.identityLabels" -}}
{{- $isAzure := and (eq (default "" .store.provider) "ABS") (not .store.credentials) }}
{{- ternary (dict "azure.workload.identity/use" "true") dict $isAzure | toJson }}
{{- end }}
