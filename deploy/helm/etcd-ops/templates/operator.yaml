{{- $settings := include "etcd-ops.settings" . | fromYaml }}
{{- if $settings.operator }}
{{- $values := default dict .Values.operator }}
{{- $account := ternary "etcd-ops-services" "" $settings.small }}
{{- $spoolSize := $values.spoolSize | default "9Gi" }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: operator
  namespace: {{ .Release.Namespace }}
  labels:
    app.kubernetes.io/name: etcd-ops
    app.kubernetes.io/component: operator
    {{- include "etcd-ops.labels" . | nindent 4 }}
spec:
  replicas: {{ dig "replicas" 2 $values }}
  selector:
    matchLabels: { app.kubernetes.io/name: etcd-ops, app.kubernetes.io/component: operator }
  template:
    metadata:
      labels: {{ merge (dict "app.kubernetes.io/name" "etcd-ops" "app.kubernetes.io/component" "operator") (include "etcd-ops.identityLabels" $settings | fromJson) (default dict .Values.podLabels) | toJson }}
      annotations: {{ merge (dict "checksum/settings" (list $settings.natsUrl .Values.fleet.logLevel | toJson | sha256sum)) (default dict .Values.podAnnotations) | toJson }}
    spec:
      {{- include "etcd-ops.placement" .Values | nindent 6 }}
      serviceAccountName: etcd-ops-operator
      automountServiceAccountToken: false
      enableServiceLinks: false
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets: {{ toJson . }}
      {{- end }}
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        seccompProfile: { type: RuntimeDefault }
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: { app.kubernetes.io/name: etcd-ops, app.kubernetes.io/component: operator }
      containers:
        - name: operator
          image: {{ include "etcd-ops.image" . | quote }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args: [service, operator]
          envFrom:
            - configMapRef: { name: settings }
            {{- with .Values.envFromSecret }}
            - secretRef: { name: {{ quote . }} }
            {{- end }}
          env:
            - { name: ETCD_OPS_NATS_NKEY_FILE, value: /users/operator/user.nk }
            - { name: ETCD_OPS_NATS_OPS_NKEY_FILE, value: /users/operator-ops/user.nk }
            {{- if $settings.natsTlsSecret }}
            - { name: ETCD_OPS_NATS_CA_FILE, value: /nats-ca/ca.crt }
            {{- end }}
            - { name: ETCD_OPS_SECRETS_DIR, value: /secrets }
            - { name: ETCD_OPS_OPERATOR_NAMESPACE, value: {{ .Release.Namespace | quote }} }
            {{- with $values.namespaces }}
            - { name: ETCD_OPS_OPERATOR_SERVED_NAMESPACES, value: {{ join "," . | quote }} }
            {{- end }}
            - { name: ETCD_OPS_OPERATOR_PRESET, value: {{ .Values.preset | default "none" | quote }} }
            - { name: ETCD_OPS_OPERATOR_IMAGE, value: {{ include "etcd-ops.image" . | quote }} }
            - { name: ETCD_OPS_OPERATOR_URL, value: "https://operator.{{ .Release.Namespace }}.svc:9443" }
            {{- /* Only an explicit false stops backups that are already running, which matters where nothing could ask, as in Argo CD. */}}
            {{- if hasKey $values "outsideEndpoints" }}
            - { name: ETCD_OPS_OPERATOR_OUTSIDE_ENDPOINTS, value: "{{ $values.outsideEndpoints }}" }
            {{- end }}
            - { name: TMPDIR, value: /spool }
            - { name: ETCD_OPS_SPOOL_SIZE_LIMIT, value: {{ quote $spoolSize }} }
            - name: ETCD_OPS_EPHEMERAL_STORAGE_LIMIT
              valueFrom: { resourceFieldRef: { resource: limits.ephemeral-storage, divisor: '1' } }
            # This limit is set so high that it has no effect, because the two limits above apply instead.
            - { name: ETCD_OPS_OPERATOR_SCRATCH_BYTES_MAX, value: "{{ mul 1024 1024 1024 1024 }}" }
            - name: ETCD_OPS_OPERATOR_ETCD_READERS
              value: {{ $account | default "etcd-ops-watcher,etcd-ops-uploader,etcd-ops-maintainer" }}
            - name: ETCD_OPS_OPERATOR_STORE_READERS
              value: {{ $account | default "etcd-ops-watcher,etcd-ops-uploader,etcd-ops-maintainer,etcd-ops-garbage-collector,etcd-ops-restorer" }}
            - name: ETCD_OPS_OPERATOR_RESTORERS
              value: {{ $account | default "etcd-ops-restorer" }}
          ports:
            - { name: http, containerPort: 9100 }
            - { name: backups, containerPort: 9443 }
          startupProbe: { httpGet: { path: /livez, port: http }, periodSeconds: 2, failureThreshold: 30 }
          livenessProbe: { httpGet: { path: /livez, port: http }, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6 }
          readinessProbe: { httpGet: { path: /readyz, port: http }, periodSeconds: 5, timeoutSeconds: 5 }
          resources: {{ $values.resources | default (dict "requests" (dict "cpu" "50m" "memory" "128Mi") "limits" (dict "memory" "384Mi")) | toJson }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: nats-operator, mountPath: /users/operator, readOnly: true }
            - { name: nats-operator-ops, mountPath: /users/operator-ops, readOnly: true }
            - { name: token, mountPath: /var/run/secrets/kubernetes.io/serviceaccount, readOnly: true }
            - { name: secrets, mountPath: /secrets }
            - { name: tmp, mountPath: /tmp }
            - { name: state, mountPath: /state }
            - { name: spool, mountPath: /spool }
            {{- if $settings.natsTlsSecret }}
            - { name: nats-ca, mountPath: /nats-ca, readOnly: true }
            {{- end }}
            {{- if .Values.trustedCaConfigMap }}
            - { name: trusted-ca, mountPath: /etc/ssl/certs, readOnly: true }
            {{- end }}
      volumes:
        {{- with .Values.trustedCaConfigMap }}
        - { name: trusted-ca, configMap: { name: {{ quote . }} } }
        {{- end }}
        {{- with $settings.natsTlsSecret }}
        - { name: nats-ca, secret: { secretName: {{ quote . }}, items: [{ key: ca.crt, path: ca.crt }] } }
        {{- end }}
        - { name: nats-operator, secret: { secretName: nats-operator, defaultMode: 0440 } }
        - { name: nats-operator-ops, secret: { secretName: nats-operator-ops, defaultMode: 0440 } }
        - {{ include "etcd-ops.tokenVolume" . | fromYaml | toJson }}
        - { name: secrets, emptyDir: { medium: Memory, sizeLimit: 64Mi } }
        - { name: tmp, emptyDir: { sizeLimit: 64Mi } }
        - { name: state, emptyDir: { sizeLimit: 1Mi } }
        # This volume holds one full snapshot while the operator checks the passwords for a restore.
        - { name: spool, emptyDir: { sizeLimit: {{ quote $spoolSize }} } }
---
# Jobs that restore a StatefulSet read their backups through this Service.
apiVersion: v1
kind: Service
metadata:
  name: operator
  namespace: {{ .Release.Namespace }}
  labels: {{- include "etcd-ops.labels" . | nindent 4 }}
spec:
  selector: { app.kubernetes.io/name: etcd-ops, app.kubernetes.io/component: operator }
  ports:
    - { name: backups, port: 9443, targetPort: backups }
{{- if $settings.networkPolicies }}
---
# The policies to-etcd and to-store select the operator, too.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: operator
  namespace: {{ .Release.Namespace }}
  labels: {{- include "etcd-ops.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: { app.kubernetes.io/name: etcd-ops, app.kubernetes.io/component: operator }
  policyTypes: [Ingress, Egress]
  ingress:
    - from:
        - namespaceSelector: {}
          podSelector:
            matchLabels: { app.kubernetes.io/managed-by: etcd-ops-operator }
      ports:
        - { port: 9443, protocol: TCP }
  egress:
    - ports:
        - { port: 443, protocol: TCP }
        - { port: 6443, protocol: TCP }
{{- end }}
{{- end }}
