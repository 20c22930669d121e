{{- $settings := include "etcd-ops.settings" . | fromYaml }}
{{- $files := include "etcd-ops.storeFiles" (default dict .Values.store) | fromJson }}
{{- if and $settings.fleet $settings.store.bucket $files }}
apiVersion: v1
kind: Secret
metadata:
  name: store
  namespace: {{ .Release.Namespace }}
  labels: {{- include "etcd-ops.labels" . | nindent 4 }}
stringData: {{ toJson $files }}
{{- end }}
{{- if and $settings.operator $settings.store }}
{{- $spec := omit $settings.store "credentials" }}
{{- /* Unknown fields are rejected here, because the API server would silently drop them, even a field that requests encryption. */}}
{{- $known := (first (.Files.Get "crds/etcdstores.yaml" | fromYaml).spec.versions).schema.openAPIV3Schema.properties.spec.properties }}
{{- range keys $spec | sortAlpha }}
{{- if not (hasKey $known .) }}{{ fail (printf "store.%s: an EtcdStore has no such field; remove it, or set operator.enabled=false" .) }}{{ end }}
{{- end }}
{{- $_ := set $spec "credentials" (ternary (dict "podIdentity" true) (dict "secretName" $settings.storeSecret) (empty $settings.storeSecret)) }}
{{- $_ := set $spec "allowedNamespaces" (dig "allowedNamespaces" (list "*") .Values.store) }}
{{- if hasKey .Values.store "encrypt" }}{{ $_ := set $spec "encrypt" false }}{{ end }}
{{- with .Values.store.recipients }}{{ $_ := set $spec "encryption" (dict "recipients" .) }}{{ end }}
---
apiVersion: etcd-ops.io/v1alpha1
kind: EtcdStore
metadata:
  name: default
  namespace: {{ .Release.Namespace }}
  labels: {{- include "etcd-ops.labels" . | nindent 4 }}
spec: {{- toYaml $spec | nindent 2 }}
{{- end }}
