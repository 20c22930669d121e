{{- $settings := include "etcd-ops.settings" . | fromYaml }}
{{- if $settings.controlPlane }}
{{- $top := . }}
{{- $values := deepCopy .Values.controlPlane }}
{{- with $settings.controlPlaneHttp }}{{ $_ := set $values.flags "http" . }}{{ end }}
{{- range splitList "\n---\n" (.Files.Get "files/kubernetes/control-plane.yaml") }}
{{- $object := fromYaml . }}
{{- include "etcd-ops.adopt" (dict "object" $object "top" $top) }}
{{- if eq $object.kind "DaemonSet" }}
{{- $pod := $object.spec.template.spec }}
{{- $container := first $pod.containers }}
{{- $args := list }}
{{- /* The manifest's provider is S3. */}}
{{- $implied := include "etcd-ops.providerOfKeys" $values.store }}
{{- $isOther := or $implied (regexMatch "^(?i)(az|azure|azblob|gs|gcs)://" (toString $values.flags.bucket)) }}
{{- $preset := $values.flags.preset | default $top.Values.preset | default "none" }}
{{- $ofPreset := ternary (list) (list "schedule" "enable-compression" "compression-policy" "point-in-time-window") (eq $preset "none") }}
{{- range $container.args }}
{{- $flag := regexReplaceAll "^--([^=]+).*$" . "${1}" }}
{{- if not (or (hasKey $values.flags $flag) (has $flag $ofPreset) (and $isOther (eq $flag "storage-provider"))) }}{{ $args = append $args . }}{{ end }}
{{- end }}
{{- if and $implied (not (hasKey $values.flags "storage-provider")) }}{{ $args = append $args (printf "--storage-provider=%s" $implied) }}{{ end }}
{{- if and $ofPreset (not (hasKey $values.flags "preset")) }}{{ $args = append $args (printf "--preset=%s" $preset) }}{{ end }}
{{- with $values.store.account }}{{ $args = append $args (printf "--store-account=%s" .) }}{{ end }}
{{- /* If the values set a schedule or a retention rule, keep all deltas of the retained snapshots. The manifest's point-in-time window would otherwise delete the older ones. */}}
{{- $named := keys $values.flags | join " " }}
{{- if and (not $ofPreset) (regexMatch "(^| )(schedule|max-backups|garbage-collection-policy|keep-(last|hourly|daily|weekly|monthly|yearly|within))( |$)" $named) (not (regexMatch "point-in-time-window|delta-retention" $named)) }}
{{- $args = append $args "--delta-retention=with-base" }}
{{- end }}
{{- range $name, $value := $values.flags }}
{{- /* Helm reads numbers in a values file as floats, so without this conversion 5242880 would become 5.24288e+06. */}}
{{- $arg := printf "--%s=%v" $name (ternary (int64 $value) $value (kindIs "float64" $value)) }}
{{- /* A flag such as --no-encrypt takes no value. */}}
{{- $args = append $args (regexReplaceAll "^(--no-[a-z-]+)=true$" $arg "${1}") }}
{{- end }}
{{- with $values.files.paths }}
{{- $args = append $args (printf "--with-files=%s" (join "," .)) }}
{{- $args = append $args (printf "--files-recipients=%s" (required "controlPlane.files: set recipients to the public age keys that encrypt the files" (join "," $values.files.recipients))) }}
{{- range $index, $path := . }}
{{- $name := printf "files-%d" $index }}
{{- $_ := set $pod "volumes" (append $pod.volumes (dict "name" $name "hostPath" (dict "path" $path "type" "Directory"))) }}
{{- $_ := set $container "volumeMounts" (append $container.volumeMounts (dict "name" $name "mountPath" $path "readOnly" true)) }}
{{- end }}
{{- end }}
{{- $_ := set $container "args" $args }}
{{- /* This value only lifts the requirement. --no-encrypt would also turn off the encryption of a repository that has keys. */}}
{{- if $top.Values.allowUnencrypted }}
{{- range $container.env }}{{ if eq .name "ETCD_OPS_REQUIRE_ENCRYPTION_CHOICE" }}{{ $_ := set . "value" "false" }}{{ end }}{{ end }}
{{- end }}
{{- with $values.flags.http }}
{{- $port := regexFind ":[1-9][0-9]*$" (toString .) | trimPrefix ":" | required "controlPlane.flags.http: the probes need host:port with a fixed port, such as 127.0.0.1:9379" }}
{{- $host := trimSuffix (printf ":%s" $port) . | trimAll "[]" }}
{{- /* The Service of the ServiceMonitor finds the port by its name. */}}
{{- if $settings.scrapesControlPlane }}{{ $_ := set $container "ports" (list (dict "name" "http" "containerPort" (atoi $port))) }}{{ end }}
{{- range list $container.startupProbe $container.livenessProbe $container.readinessProbe }}
{{- $_ := set .httpGet "port" (atoi $port) }}
{{- /* A server on all addresses also answers on loopback. */}}
{{- if not (has $host (list "0.0.0.0" "::")) }}{{ $_ := set .httpGet "host" $host }}{{ end }}
{{- end }}
{{- end }}
{{- with $values.resources }}{{ $_ := set $container "resources" . }}{{ end }}
{{- range $pod.volumes }}
{{- if and (eq .name "store") $values.store.existingSecret }}{{ $_ := set .secret "secretName" $values.store.existingSecret }}{{ end }}
{{- end }}
---
{{ toYaml $object }}
{{- else if not $values.store.existingSecret }}
{{- $keys := include "etcd-ops.storeFiles" $values.store | fromJson }}
{{- if or (not $keys) (ne (empty $keys.accessKeyID) (empty $keys.secretAccessKey)) }}
{{- fail "controlPlane.store: the bucket needs credentials; set existingSecret, or accessKeyID and secretAccessKey, storageKey, sasToken or serviceAccountKey" }}
{{- end }}
{{- $_ := set $object "stringData" $keys }}
---
{{ toYaml $object }}
{{- end }}
{{- end }}
{{- end }}
