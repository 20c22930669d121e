{{- $console := .Values.fleet.console }}
{{- if $console.enabled }}
{{- $settings := include "etcd-ops.settings" . | fromYaml }}
{{- if not $settings.fleet }}{{ fail "fleet.console: the console needs the backup services; set store.bucket or fleet.enabled" }}{{ end }}
{{- if not (or $console.tlsSecret $console.access.proxies) }}
{{- fail "fleet.console: the console requires TLS; set tlsSecret, or list the network of the proxy that terminates TLS in access.proxies" }}
{{- end }}
{{- $top := . }}
{{- $url := urlParse $console.url }}
{{- $access := mergeOverwrite (dict "listen" "0.0.0.0:8443" "url" $console.url "sessionKeyFile" "/session/key") (deepCopy $console.access) }}
{{- with $console.tlsSecret }}{{ $_ := set $access "tls" (dict "certFile" "/tls/tls.crt" "keyFile" "/tls/tls.key") }}{{ end }}
{{- with $console.oidcSecret }}
{{- $_ := set (required "fleet.console: oidcSecret is set, so access.oidc must be set too" $access.oidc) "clientSecretFile" "/oidc/client-secret" }}
{{- end }}
{{- /* The manifest has a volume for each Secret. The values set the Secret names, and a volume without a name is removed. */}}
{{- $secrets := dict "tls" $console.tlsSecret "session" $console.sessionSecret }}
{{- $port := ternary (dict "name" "https" "port" 443 "targetPort" "console") (dict "name" "http" "port" 80 "targetPort" "console") (not (empty $console.tlsSecret)) }}
{{- range splitList "\n---\n" (.Files.Get "files/kubernetes/gateway.yaml") }}
{{- $object := fromYaml . }}
{{- include "etcd-ops.adopt" (dict "object" $object "top" $top) }}
{{- if eq $object.kind "ConfigMap" }}
{{- $_ := set $object "data" (dict "console.yaml" (toYaml $access)) }}
{{- else if eq $object.kind "Service" }}
{{- $_ := set $object.spec "ports" (list $port) }}
{{- else if and (eq $object.kind "NetworkPolicy") $access.oidc }}
{{- /* The gateway must also be able to reach the OIDC provider. */}}
{{- $issuer := urlParse $access.oidc.issuer }}
{{- $provider := regexFind "[0-9]+$" (regexFind ":[0-9]+$" $issuer.host) | default (ternary "80" "443" (eq $issuer.scheme "http")) }}
{{- $_ := set $object.spec "policyTypes" (list "Ingress" "Egress") }}
{{- $_ := set $object.spec "egress" (list (dict "ports" (list (dict "port" (int $provider) "protocol" "TCP")))) }}
{{- else if eq $object.kind "Deployment" }}
{{- $name := $object.metadata.name }}
{{- if $settings.small }}{{ $_ := set $object.spec "replicas" 1 }}{{ end }}
{{- if hasKey $top.Values.fleet.replicas $name }}{{ $_ := set $object.spec "replicas" (get $top.Values.fleet.replicas $name) }}{{ end }}
{{- /* Settings are read only at start-up, so this checksum restarts the pods when they change. */}}
{{- include "etcd-ops.annotatePods" (dict "object" $object "name" "checksum/console" "value" (list $access $settings.natsUrl | toYaml | sha256sum)) }}
{{- $pod := $object.spec.template.spec }}
{{- $container := first $pod.containers }}
{{- with get $top.Values.fleet.resources $name }}{{ $_ := set $container "resources" . }}{{ end }}
{{- $volumes := list }}
{{- range $pod.volumes }}
{{- if not (hasKey $secrets .name) }}{{ $volumes = append $volumes . }}
{{- else if get $secrets .name }}{{ $_ := set .secret "secretName" (get $secrets .name) }}{{ $volumes = append $volumes . }}{{ end }}
{{- end }}
{{- $mounts := list }}
{{- range $container.volumeMounts }}
{{- if or (not (hasKey $secrets .name)) (get $secrets .name) }}{{ $mounts = append $mounts . }}{{ end }}
{{- end }}
{{- with $console.oidcSecret }}
{{- $volumes = append $volumes (dict "name" "oidc" "secret" (dict "secretName" . "defaultMode" 288)) }}
{{- $mounts = append $mounts (dict "name" "oidc" "mountPath" "/oidc" "readOnly" true) }}
{{- end }}
{{- if $console.writers }}
{{- $user := "nats-gateway-writer" }}
{{- $_ := set $container "env" (append $container.env (dict "name" "ETCD_OPS_GATEWAY_WRITER_NKEY_FILE" "value" "/users/gateway-writer/user.nk")) }}
{{- $volumes = append $volumes (dict "name" $user "secret" (dict "secretName" $user "defaultMode" 288)) }}
{{- $mounts = append $mounts (dict "name" $user "mountPath" "/users/gateway-writer" "readOnly" true) }}
{{- end }}
{{- $_ := set $pod "volumes" $volumes }}
{{- $_ := set $container "volumeMounts" $mounts }}
{{- include "etcd-ops.trustNats" (dict "pod" $pod "secret" $settings.natsTlsSecret) }}
{{- end }}
{{- if or $settings.networkPolicies (ne $object.kind "NetworkPolicy") }}
---
{{ toYaml $object }}
{{- end }}
{{- end }}
{{- if $console.ingress.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: console
  namespace: {{ .Release.Namespace }}
  labels:
    app.kubernetes.io/name: etcd-ops
    app.kubernetes.io/component: gateway
    app.kubernetes.io/part-of: etcd-ops
    app.kubernetes.io/managed-by: {{ .Release.Service }}
    app.kubernetes.io/instance: {{ .Release.Name }}
  {{- with $console.ingress.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- with $console.ingress.className }}
  ingressClassName: {{ . }}
  {{- end }}
  tls:
    - hosts: [{{ $url.hostname | quote }}]
      {{- with $console.ingress.tlsSecret }}
      secretName: {{ . }}
      {{- end }}
  rules:
    - host: {{ $url.hostname | quote }}
      http:
        paths:
          - path: /
            pathType: Prefix
            backend: { service: { name: console, port: { name: {{ $port.name }} } } }
{{- end }}
{{- end }}
