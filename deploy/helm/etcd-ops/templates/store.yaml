{{- $settings := include "etcd-ops.settings" . | fromYaml }}
{{- if and $settings.fleet $settings.store.bucket .Values.store.accessKeyID }}
apiVersion: v1
kind: Secret
metadata:
  name: store
  namespace: {{ .Release.Namespace }}
  labels: {{- include "etcd-ops.labels" . | nindent 4 }}
stringData:
  accessKeyID: {{ .Values.store.accessKeyID | quote }}
  secretAccessKey: {{ .Values.store.secretAccessKey | quote }}
{{- end }}
