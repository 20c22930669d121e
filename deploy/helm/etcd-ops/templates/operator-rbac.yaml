{{- $settings := include "etcd-ops.settings" . | fromYaml }}
{{- if $settings.operator }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: etcd-ops-operator
  namespace: {{ .Release.Namespace }}
  labels: {{- include "etcd-ops.labels" . | nindent 4 }}
  {{- with .Values.fleet.serviceAccountAnnotations }}
  annotations: {{ toJson . }}
  {{- end }}
automountServiceAccountToken: false
---
# The name does not contain the release name, so that Helm refuses to install a second operator. Two operators would both manage every
# resource.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: etcd-ops-operator
  labels: {{- include "etcd-ops.labels" . | nindent 4 }}
rules:
  - { apiGroups: [etcd-ops.io], resources: [etcdstores, etcdbackups, etcdtasks], verbs: [get, list, watch] }
  - { apiGroups: [etcd-ops.io], resources: [etcdstores/status, etcdbackups/status, etcdtasks/status], verbs: [patch, update] }
  # The operator sets the finalizer of a restore, and deletes tasks whose time to live has expired.
  - { apiGroups: [etcd-ops.io], resources: [etcdtasks], verbs: [patch, delete] }
  # The operator lists events, because only events explain why a Job has no pod or why a probe fails.
  - { apiGroups: [""], resources: [events], verbs: [create, list] }
  # The operator checks the Secrets that resources refer to, and creates short-lived Secrets for tasks. It cannot list Secrets.
  - { apiGroups: [""], resources: [secrets], verbs: [get, create, patch, delete] }
  # The operator grants read access to each Secret to the services that need it. Kubernetes lets it grant only permissions that it has.
  - { apiGroups: [rbac.authorization.k8s.io], resources: [roles, rolebindings], verbs: [list, create, patch, delete] }
  # The following rules are needed to restore a StatefulSet.
  - { apiGroups: [apps], resources: [statefulsets], verbs: [get] }
  - { apiGroups: [apps], resources: [statefulsets/scale], verbs: [patch] }
  # The operator tests whether the members' pods would be admitted, and restarts all pods of an OrderedReady StatefulSet together.
  - { apiGroups: [""], resources: [pods], verbs: [get, list, create, delete] }
  # A finalizer keeps the pod of a member stopped while that member is replaced.
  - { apiGroups: [""], resources: [pods], verbs: [patch] }
  - { apiGroups: [""], resources: [persistentvolumeclaims, services], verbs: [get] }
  - { apiGroups: [batch], resources: [jobs], verbs: [get, create, delete] }
{{- $served := dig "namespaces" list (default dict .Values.operator) }}
{{- /* The empty name stands for all namespaces. */}}
{{- range $namespace := ternary (list "") (append (default list $served) .Release.Namespace | uniq) (empty $served) }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ ternary "ClusterRoleBinding" "RoleBinding" (empty $namespace) }}
metadata:
  {{- if $namespace }}
  name: etcd-ops-operator-resources
  namespace: {{ quote $namespace }}
  {{- else }}
  name: etcd-ops-operator
  {{- end }}
  labels: {{- include "etcd-ops.labels" $ | nindent 4 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: etcd-ops-operator }
subjects:
  - { kind: ServiceAccount, name: etcd-ops-operator, namespace: {{ $.Release.Namespace | quote }} }
{{- end }}
---
# This role has the operator's cluster-wide permissions. It also owns the Roles that the operator creates, so that they are deleted with the
# release.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: etcd-ops-installation
  labels: {{- include "etcd-ops.labels" . | nindent 4 }}
rules:
  - { apiGroups: [rbac.authorization.k8s.io], resources: [clusterroles], resourceNames: [etcd-ops-installation], verbs: [get] }
  # The operator looks up namespaces, because a host name that ends with the name of a namespace resolves to a Service in that namespace.
  - { apiGroups: [""], resources: [namespaces], verbs: [get] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: etcd-ops-installation
  labels: {{- include "etcd-ops.labels" . | nindent 4 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: etcd-ops-installation }
subjects:
  - { kind: ServiceAccount, name: etcd-ops-operator, namespace: {{ .Release.Namespace | quote }} }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: etcd-ops-operator
  namespace: {{ .Release.Namespace }}
  labels: {{- include "etcd-ops.labels" . | nindent 4 }}
rules:
  - { apiGroups: [coordination.k8s.io], resources: [leases], verbs: [create] }
  - { apiGroups: [coordination.k8s.io], resources: [leases], resourceNames: [etcd-ops-operator], verbs: [get, update] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: etcd-ops-operator
  namespace: {{ .Release.Namespace }}
  labels: {{- include "etcd-ops.labels" . | nindent 4 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: etcd-ops-operator }
subjects:
  - { kind: ServiceAccount, name: etcd-ops-operator, namespace: {{ .Release.Namespace | quote }} }
---
# Users who may edit a namespace get access to the etcd-ops resources, because they can already read its Secrets and scale its StatefulSets.
# They cannot write the status of a resource.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: etcd-ops-edit
  labels:
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
    {{- include "etcd-ops.labels" . | nindent 4 }}
rules:
  - apiGroups: [etcd-ops.io]
    resources: [etcdstores, etcdbackups, etcdtasks]
    verbs: [get, list, watch, create, update, patch, delete, deletecollection]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: etcd-ops-view
  labels:
    rbac.authorization.k8s.io/aggregate-to-view: "true"
    {{- include "etcd-ops.labels" . | nindent 4 }}
rules:
  - { apiGroups: [etcd-ops.io], resources: [etcdstores, etcdbackups, etcdtasks], verbs: [get, list, watch] }
{{- end }}
