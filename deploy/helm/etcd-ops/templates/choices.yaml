{{- /* This file renders nothing. It stops Helm, before anything is changed, with one message for all choices that the values leave open. */}}
{{- $settings := include "etcd-ops.settings" . | fromYaml }}
{{- $namespace := .Release.Namespace }}
{{- $questions := list }}

{{- $withoutKeys := list }}
{{- if and $settings.fleet (not .Values.allowUnencrypted) }}
{{- $store := default dict .Values.store }}
{{- $config := .Values.fleet.config }}
{{- $isOpen := and $settings.operator $settings.store }}
{{- /* Without the operator, clusters that are added later get the defaults, so an empty list needs the choice too. */}}
{{- range $config.clusters | default (ternary list (list dict) $settings.operator) }}
{{- $cluster := merge (deepCopy .) (deepCopy (default dict $config.defaults)) }}
{{- $encryption := default dict $cluster.encryption }}
{{- if not (or $encryption.recipients $encryption.recipientsFile (eq (toString $cluster.encrypt) "false")) }}{{ $isOpen = true }}{{ end }}
{{- end }}
{{- if and $isOpen (not $store.recipients) (not (hasKey $store "encrypt")) }}
{{- $withoutKeys = append $withoutKeys (printf "--set '%s.recipients={age1...}'" (ternary "fleet.config.defaults.encryption" "store" (empty $settings.store))) }}
{{- end }}
{{- end }}
{{- if and $settings.controlPlane (not .Values.allowUnencrypted) }}
{{- $flags := .Values.controlPlane.flags }}
{{- if not (or (get $flags "encryption-recipients") (get $flags "encryption-recipients-file") (eq (toString (get $flags "no-encrypt")) "true") (eq (toString $flags.encrypt) "false")) }}
{{- $withoutKeys = append $withoutKeys "--set controlPlane.flags.encryption-recipients=age1..." }}
{{- end }}
{{- end }}
{{- with $withoutKeys }}
{{- $questions = append $questions (dict
  "text" "Encryption: the values have no public key, so the store would receive every value of etcd, including Secrets, in plain text."
  "safe" (join " " .) "safeText" "Encrypt with your public key, which `age-keygen -o key.txt` prints. Keep key.txt safe: restores need it, and an EtcdBackup needs it in encryption.identity."
  "kept" "--set allowUnencrypted=true" "keptText" "Allow unencrypted backups. Backups that have keys stay encrypted.") }}
{{- end }}

{{- /* `lookup` returns nothing without a cluster, as in `helm template` and Argo CD. Such a rendering gets the defaults of a new release,
with which existing backups continue too, unless it is known to be an upgrade. */}}
{{- $isUnknown := and .Release.IsUpgrade (not (or (lookup "v1" "ConfigMap" $namespace "settings") (lookup "apps/v1" "DaemonSet" $namespace "etcd-ops"))) }}
{{- $nats := default dict .Values.fleet.nats }}
{{- if and $settings.createsCertificate (not (hasKey $nats "tls")) }}
{{- $running := dig "spec" "template" "spec" "initContainers" list (lookup "apps/v1" "StatefulSet" $namespace "nats") }}
{{- if contains "--tls-cert=" (toJson $running) }}
{{- fail "fleet.nats.tlsSecret: NATS uses your certificate, but the values no longer name it; set tlsSecret again, or set fleet.nats.tls (see the chart's README.md)" }}
{{- else if or $isUnknown (and $running (not (contains "--tls-hosts=" (toJson $running)))) }}
{{- $questions = append $questions (dict
  "text" (printf "TLS: %s every value of etcd crosses the pod network in plain text." (ternary "Helm cannot see whether this release's NATS uses TLS. Without TLS," "this release's NATS does not use TLS, so" $isUnknown))
  "safe" "--set fleet.nats.tls=true" "safeText" "Use TLS. Backups pause while NATS restarts, and catch up. Your own commands then need --nats-cacert."
  "kept" "--set fleet.nats.tls=false" "keptText" "Continue without TLS.") }}
{{- end }}
{{- end }}

{{- if and $settings.operator (not (hasKey (default dict .Values.operator) "outsideEndpoints")) }}
{{- $running := dig "spec" "template" "spec" "containers" list (lookup "apps/v1" "Deployment" $namespace "operator") }}
{{- if or $isUnknown (contains "\"ETCD_OPS_OPERATOR_OUTSIDE_ENDPOINTS\",\"value\":\"true\"" (toJson $running)) }}
{{- $questions = append $questions (dict
  "text" "Endpoints: until now, an EtcdBackup in any namespace could by default name any IP address or external host, and so read an etcd that is not its own. To see which do, run: kubectl get etcdbackups -A -o custom-columns=NAMESPACE:.metadata.namespace,NAME:.metadata.name,ENDPOINTS:.spec.etcd.endpoints"
  "safe" "--set operator.outsideEndpoints=false" "safeText" (printf "Allow only Services in the EtcdBackup's namespace. Backups of other endpoints STOP, except for EtcdBackups in %s." $namespace)
  "kept" "--set operator.outsideEndpoints=true" "keptText" "Allow IP addresses and external hosts.") }}
{{- end }}
{{- end }}

{{- with $questions }}
{{- $lines := list "nothing was changed. Add one line of each choice to your command, or set the same in your values." }}
{{- range . }}{{ $lines = append $lines (printf "%s\n  %s\n      %s\n  %s\n      %s" .text .safe .safeText .kept .keptText) }}{{ end }}
{{- fail (join "\n\n" $lines) }}
{{- end }}
