{{- $settings := include "etcd-ops.settings" . | fromYaml }}
{{- if $settings.bundledNats }}
{{- $values := default dict .Values.fleet.nats }}
{{- $count := int $settings.natsReplicas }}
{{- $namespace := .Release.Namespace }}
{{- $selector := "app.kubernetes.io/name: etcd-ops-nats, app.kubernetes.io/component: nats" }}
{{- /* A single server and a cluster store their streams differently. This check works only when Helm can look up the installed release. */}}
{{- $running := dig "spec" "replicas" 0 (lookup "apps/v1" "StatefulSet" $namespace "nats") | int }}
{{- if and $running (ne $running $count) }}
{{- fail (printf "fleet.nats.replicas: the number of NATS nodes cannot be changed from %d to %d in place; see the chart's README.md" $running $count) }}
{{- end }}
{{- $ownTlsSecret := ternary "" $settings.natsTlsSecret $settings.createsCertificate }}
{{- $nodes := list }}
{{- range until $count }}{{ $nodes = append $nodes (printf "nats-%d=nats-%d.nats-nodes.%s.svc" . . $namespace) }}{{ end }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: nats
  namespace: {{ $namespace }}
  labels: {{- include "etcd-ops.labels" . | nindent 4 }}
automountServiceAccountToken: false
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: nats-keys
  namespace: {{ $namespace }}
  labels: {{- include "etcd-ops.labels" . | nindent 4 }}
rules:
  - apiGroups: ['']
    resources: [secrets]
    resourceNames: {{ .Files.Get "files/nats-secrets.txt" | trim | splitList "\n" | toJson }}
    verbs: [get, create, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: nats-keys
  namespace: {{ $namespace }}
  labels: {{- include "etcd-ops.labels" . | nindent 4 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: nats-keys }
subjects:
  - { kind: ServiceAccount, name: nats, namespace: {{ $namespace }} }
---
apiVersion: v1
kind: Service
metadata:
  name: nats
  namespace: {{ $namespace }}
  labels: {{- include "etcd-ops.labels" . | nindent 4 }}
spec:
  selector: { {{ $selector }} }
  ports:
    - { name: nats, port: 4222, targetPort: client, appProtocol: tcp }
---
apiVersion: v1
kind: Service
metadata:
  name: nats-nodes
  namespace: {{ $namespace }}
  labels: {{- include "etcd-ops.labels" . | nindent 4 }}
spec:
  clusterIP: None
  # The NATS nodes must be able to resolve each other's names before they are ready.
  publishNotReadyAddresses: true
  selector: { {{ $selector }} }
  ports:
    - { name: routes, port: 6222, targetPort: routes, appProtocol: tcp }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: nats
  namespace: {{ $namespace }}
  labels: {{- include "etcd-ops.labels" . | nindent 4 }}
spec:
  replicas: {{ $count }}
  serviceName: nats-nodes
  podManagementPolicy: Parallel
  selector:
    matchLabels: { {{ $selector }} }
  template:
    metadata:
      labels: {{ merge (printf "{ %s }" $selector | fromYaml) (default dict .Values.podLabels) | toJson }}
      {{- with .Values.podAnnotations }}
      annotations: {{ toJson . }}
      {{- end }}
    spec:
      {{- include "etcd-ops.placement" .Values | nindent 6 }}
      serviceAccountName: nats
      # Only the init container gets a token.
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 60
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets: {{ toJson . }}
      {{- end }}
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: { {{ $selector }} }
      initContainers:
        # This container creates missing NATS keys and the certificate, and writes the permissions of this version. Helm does not manage
        # these Secrets, so upgrades never change them.
        - name: keys
          image: {{ include "etcd-ops.image" . | quote }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args:
            - nats-config
            - --dir=/nats
            - --store-dir=/data
            # This limit may exceed the volume. Each cluster reserves disk space for a long outage of the store, but few clusters use it.
            - --max-file-store=1TiB
            - --secrets-namespace={{ $namespace }}
            {{- if $settings.createsCertificate }}
            # The wildcard keeps the certificate valid for another number of nodes.
            - --tls-hosts=nats.{{ $namespace }}.svc,nats.{{ $namespace }}.svc.cluster.local,*.nats-nodes.{{ $namespace }}.svc
            {{- else if $ownTlsSecret }}
            - --tls-ca=/tls/ca.crt
            - --tls-cert=/tls/tls.crt
            - --tls-key=/tls/tls.key
            {{- end }}
            {{- if gt $count 1 }}
            - --node={{ join "," $nodes }}
            - --route-password
            - --no-route-pool
            {{- end }}
          resources:
            requests: { cpu: 50m, memory: 128Mi }
            limits: { memory: 384Mi }
          securityContext: &restricted
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: config, mountPath: /nats }
            - { name: token, mountPath: /var/run/secrets/kubernetes.io/serviceaccount, readOnly: true }
            - { name: tmp, mountPath: /tmp }
      containers:
        - name: nats
          image: {{ include "etcd-ops.image" . | quote }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command: [nats-server, '--config=/nats/{{ ternary "$(POD_NAME)" "nats-server" (gt $count 1) }}.conf']
          env:
            - { name: POD_NAME, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
            {{- $resources := $values.resources | default (dict "requests" (dict "cpu" "50m" "memory" "128Mi") "limits" (dict "memory" "2Gi")) }}
            {{- with get (default dict $resources.limits) "memory" | toString | regexFind "^[0-9.]+[MG]" }}
            # GOMEMLIMIT is about four fifths of the memory limit. Go does not see that limit, and would let its heap double during a
            # backlog.
            - { name: GOMEMLIMIT, value: {{ mulf (regexFind "[0-9.]+" .) (ternary 800 0.8 (hasSuffix "G" .)) | int }}MiB }
            {{- end }}
          ports:
            - { name: client, containerPort: 4222 }
            - { name: routes, containerPort: 6222 }
            - { name: monitor, containerPort: 8222 }
          startupProbe:
            {{- if gt $count 1 }}
            {{- $hasTls := not (empty $settings.natsTlsSecret) }}
            {{- $script := regexReplaceAll "(?m)^#.*\n" (.Files.Get "files/nats-started.sh") "" }}
            exec: { command: {{ list "bash" "-c" $script "nats-started" (printf "nats-0.nats-nodes.%s.svc" $namespace) (toString $hasTls) | toJson }} }
            {{- else }}
            httpGet: { path: /healthz, port: monitor }
            {{- end }}
            periodSeconds: 3
            timeoutSeconds: 5
            failureThreshold: 300
          # In nats-server 2.10, js-server-only needs a leader (healthz in server/monitor.go), so it would block a rollout that changes TLS.
          readinessProbe: { httpGet: { path: '/healthz?js-enabled-only=true', port: monitor }, periodSeconds: 5, timeoutSeconds: 5 }
          livenessProbe:
            { httpGet: { path: '/healthz?js-enabled-only=true', port: monitor }, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6 }
          resources: {{ $resources | toJson }}
          securityContext: *restricted
          volumeMounts:
            - { name: config, mountPath: /nats, readOnly: true }
            - { name: data, mountPath: /data }
            {{- if $ownTlsSecret }}
            - { name: tls, mountPath: /tls, readOnly: true }
            {{- end }}
      volumes:
        {{- with $ownTlsSecret }}
        - { name: tls, secret: { secretName: {{ quote . }}, defaultMode: 0440 } }
        {{- end }}
        - { name: config, emptyDir: { medium: Memory, sizeLimit: 4Mi } }
        - { name: tmp, emptyDir: { sizeLimit: 64Mi } }
        - {{ include "etcd-ops.tokenVolume" . | fromYaml | toJson }}
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        {{- with dig "storage" "className" "" $values }}
        storageClassName: {{ . | quote }}
        {{- end }}
        resources: { requests: { storage: {{ dig "storage" "size" "32Gi" $values | quote }} } }
{{- if gt $count 1 }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: nats
  namespace: {{ $namespace }}
  labels: {{- include "etcd-ops.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: { {{ $selector }} }
{{- end }}
{{- if $settings.networkPolicies }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: nats
  namespace: {{ $namespace }}
  labels: {{- include "etcd-ops.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: { {{ $selector }} }
  # Outgoing connections are not restricted, because the address and the port of the API server differ between clusters.
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector: {}
      ports:
        - { port: 4222, protocol: TCP }
    - from:
        - podSelector:
            matchLabels: { {{ $selector }} }
      ports:
        - { port: 6222, protocol: TCP }
{{- end }}
{{- end }}
