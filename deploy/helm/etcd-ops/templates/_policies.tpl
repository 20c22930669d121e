{{/* Adapts .object, a policy of deploy/kubernetes/network-policies.yaml, to the NATS, the store and the profile of this release. */}}
{{- define "etcd-ops.adaptPolicy" -}}
{{- $settings := .settings }}
{{- $spec := .object.spec }}
{{- if eq .object.metadata.name "everybody" }}
{{- $_ := set (first (first $spec.ingress).from).namespaceSelector.matchLabels "kubernetes.io/metadata.name" $settings.prometheusNamespace }}
{{- if $settings.bundledNats }}
{{- $nodes := dict "podSelector" (dict "matchLabels" (dict "app.kubernetes.io/name" "etcd-ops-nats")) }}
{{- range $spec.egress }}{{ if eq (int (first .ports).port) 4222 }}{{ $_ := set . "to" (list $nodes) }}{{ end }}{{ end }}
{{- end }}
{{- if $settings.small }}
{{- $_ := set (first (first $spec.ingress).ports) "endPort" (add 9099 (include "etcd-ops.smallPorts" .)) }}
{{- end }}
{{- $_ := set $spec "egress" (concat $spec.egress (dig "networkPolicies" "egress" list .top.Values.fleet)) }}
{{- else }}
{{- $selector := first $spec.podSelector.matchExpressions }}
{{- $pods := get $selector "values" }}
{{- if $settings.small }}{{ $pods = append $pods "services" }}{{ end }}
{{- if $settings.operator }}{{ $pods = append $pods "operator" }}{{ end }}
{{- /* envFromSecret may configure a webhook or a heartbeat, which the scheduler must be able to reach. */}}
{{- if and (eq .object.metadata.name "to-store") .top.Values.envFromSecret }}{{ $pods = append $pods "scheduler" }}{{ end }}
{{- $_ := set $selector "values" $pods }}
{{- end }}
{{- if and (eq .object.metadata.name "to-store") .top.Values.store.podIdentity }}
{{- /* Credentials come from port 80 of the node or of a metadata server, and on GKE also from 988 ("About Workload Identity Federation for
GKE"). The rule allows any address, because Cilium's ipBlock never matches the node's addresses (cilium/cilium, issue 34387). */}}
{{- $rule := dict "ports" (list (dict "port" 80 "protocol" "TCP") (dict "port" 988 "protocol" "TCP")) }}
{{- $_ := set $spec "egress" (append $spec.egress $rule) }}
{{- end }}
{{- if and (eq .object.metadata.name "to-store") $settings.store.endpoint }}
{{- $endpoint := regexFind "^(https?://)?[^/]+" $settings.store.endpoint }}
{{- $port := regexFind ":[0-9]+$" $endpoint | trimPrefix ":" | default (ternary "80" "443" (hasPrefix "http://" $endpoint)) }}
{{- $rule := first $spec.egress }}
{{- if ne $port "443" }}{{ $_ := set $rule "ports" (append $rule.ports (dict "port" (atoi $port) "protocol" "TCP")) }}{{ end }}
{{- end }}
{{- end }}
