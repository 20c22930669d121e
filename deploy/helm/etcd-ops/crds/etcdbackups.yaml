# Made by tools/docs/src/write-docs.ts from the schemas in services/operator/src/resources.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: etcdbackups.etcd-ops.io
  labels:
    app.kubernetes.io/name: etcd-ops
spec:
  group: etcd-ops.io
  scope: Namespaced
  names:
    kind: EtcdBackup
    plural: etcdbackups
    singular: etcdbackup
    categories:
      - etcd-ops
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - name: Ready
          type: string
          jsonPath: .status.conditions[?(@.type=="Ready")].status
        - name: Reason
          type: string
          jsonPath: .status.conditions[?(@.type=="Ready")].reason
        - name: From
          type: integer
          jsonPath: .status.restorable.fromRevision
        - name: To
          type: integer
          jsonPath: .status.restorable.toRevision
        - name: Proven
          type: integer
          jsonPath: .status.provenRevision
        - name: Lag
          type: string
          jsonPath: .status.lag
        - name: Recovery
          type: string
          jsonPath: .status.recoveryTime
        - name: Observed
          type: date
          jsonPath: .status.observedAt
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
        - name: Since
          type: string
          jsonPath: .status.restorable.fromTime
          priority: 1
        - name: Message
          type: string
          jsonPath: .status.conditions[?(@.type=="Ready")].message
          priority: 1
        - name: Healthy
          type: string
          jsonPath: .status.conditions[?(@.type=="Healthy")].status
        - name: From-Time
          type: string
          jsonPath: .status.restorable.fromTime
        - name: To-Time
          type: string
          jsonPath: .status.restorable.toTime
      schema:
        openAPIV3Schema:
          description: The continuous backup of one etcd. Deleting this resource ends it, and deletes no backup.
          type: object
          required:
            - spec
          properties:
            apiVersion:
              type: string
            kind:
              type: string
            metadata:
              type: object
            spec:
              type: object
              properties:
                etcd:
                  type: object
                  properties:
                    service:
                      description: The Service of etcd in this namespace. It is reached as `<name>.<namespace>.svc`.
                      type: object
                      properties:
                        name:
                          type: string
                          maxLength: 63
                          x-kubernetes-validations:
                            - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')
                              message: write a name of lower-case letters, digits and dashes
                          description: The name of the Service.
                        port:
                          default: 2379
                          description: Its port for clients.
                          type: integer
                          minimum: 1
                          maximum: 65535
                          format: int64
                      required:
                        - name
                    endpoints:
                      description: "Addresses of the members: host:port or http(s)://host:port."
                      minItems: 1
                      maxItems: 16
                      type: array
                      items:
                        type: string
                        maxLength: 300
                        x-kubernetes-validations:
                          - rule: self.matches(r'^(https?:\/\/)?[^\s/@?#]+$')
                            message: write host:port or http(s)://host:port, without a path or credentials
                    tls:
                      description: Turns TLS on. Without any field, the public authorities are trusted.
                      type: object
                      properties:
                        secretName:
                          description: "A Secret as cert-manager writes it: `ca.crt`, and `tls.crt` with `tls.key`. Absent keys are not used."
                          type: string
                          maxLength: 253
                          x-kubernetes-validations:
                            - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                              message: write a name of lower-case letters, digits, dashes and dots
                        ca:
                          description: The CA of the servers, if it is kept elsewhere.
                          type: object
                          properties:
                            secretName:
                              type: string
                              maxLength: 253
                              x-kubernetes-validations:
                                - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                                  message: write a name of lower-case letters, digits, dashes and dots
                              description: A Secret in the namespace of this resource.
                            key:
                              default: ca.crt
                              description: The key in that Secret.
                              type: string
                              maxLength: 253
                              x-kubernetes-validations:
                                - rule: self.matches(r'^\.?[-_a-zA-Z0-9][-._a-zA-Z0-9]*$')
                                  message: write a key of letters, digits, dashes, underscores and dots
                          required:
                            - secretName
                        cert:
                          description: The client certificate, if it is kept elsewhere.
                          type: object
                          properties:
                            secretName:
                              type: string
                              maxLength: 253
                              x-kubernetes-validations:
                                - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                                  message: write a name of lower-case letters, digits, dashes and dots
                              description: A Secret in the namespace of this resource.
                            key:
                              default: tls.crt
                              description: The key in that Secret.
                              type: string
                              maxLength: 253
                              x-kubernetes-validations:
                                - rule: self.matches(r'^\.?[-_a-zA-Z0-9][-._a-zA-Z0-9]*$')
                                  message: write a key of letters, digits, dashes, underscores and dots
                          required:
                            - secretName
                        key:
                          description: The key of that certificate.
                          type: object
                          properties:
                            secretName:
                              type: string
                              maxLength: 253
                              x-kubernetes-validations:
                                - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                                  message: write a name of lower-case letters, digits, dashes and dots
                              description: A Secret in the namespace of this resource.
                            key:
                              default: tls.key
                              description: The key in that Secret.
                              type: string
                              maxLength: 253
                              x-kubernetes-validations:
                                - rule: self.matches(r'^\.?[-_a-zA-Z0-9][-._a-zA-Z0-9]*$')
                                  message: write a key of letters, digits, dashes, underscores and dots
                          required:
                            - secretName
                      x-kubernetes-validations:
                        - rule: has(self.cert) == has(self.key)
                          message: cert and key belong together
                    auth:
                      description: A user who may read all keys.
                      type: object
                      properties:
                        username:
                          default: root
                          description: The name of the user in etcd.
                          type: string
                          minLength: 1
                          maxLength: 256
                        password:
                          type: object
                          properties:
                            secretName:
                              type: string
                              maxLength: 253
                              x-kubernetes-validations:
                                - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                                  message: write a name of lower-case letters, digits, dashes and dots
                              description: A Secret in the namespace of this resource.
                            key:
                              default: password
                              description: The key in that Secret.
                              type: string
                              maxLength: 253
                              x-kubernetes-validations:
                                - rule: self.matches(r'^\.?[-_a-zA-Z0-9][-._a-zA-Z0-9]*$')
                                  message: write a key of letters, digits, dashes, underscores and dots
                          required:
                            - secretName
                          description: Where the password of that user is kept.
                      required:
                        - password
                    maintenanceAuth:
                      description: "A user with the role `root`, for snapshots, maintenance and tasks. Default: `auth`."
                      type: object
                      properties:
                        username:
                          default: root
                          description: The name of the user in etcd.
                          type: string
                          minLength: 1
                          maxLength: 256
                        password:
                          type: object
                          properties:
                            secretName:
                              type: string
                              maxLength: 253
                              x-kubernetes-validations:
                                - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                                  message: write a name of lower-case letters, digits, dashes and dots
                              description: A Secret in the namespace of this resource.
                            key:
                              default: password
                              description: The key in that Secret.
                              type: string
                              maxLength: 253
                              x-kubernetes-validations:
                                - rule: self.matches(r'^\.?[-_a-zA-Z0-9][-._a-zA-Z0-9]*$')
                                  message: write a key of letters, digits, dashes, underscores and dots
                          required:
                            - secretName
                          description: Where the password of that user is kept.
                      required:
                        - password
                  x-kubernetes-validations:
                    - rule: "((has(self.service) ? 1 : 0) + (has(self.endpoints) ? 1 : 0)) == 1"
                      message: name either service or endpoints
                  description: The etcd to back up.
                store:
                  description: "The EtcdStore. Default: the one named `default` in the operator's namespace. Once backups exist, a change needs the annotation etcd-ops.io/new-store."
                  type: object
                  properties:
                    name:
                      type: string
                      maxLength: 253
                      x-kubernetes-validations:
                        - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                          message: write a name of lower-case letters, digits, dashes and dots
                      description: The name of the EtcdStore.
                    namespace:
                      description: "Default: the namespace of this resource."
                      type: string
                      maxLength: 63
                      x-kubernetes-validations:
                        - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')
                          message: write a name of lower-case letters, digits and dashes
                  required:
                    - name
                suspend:
                  description: Stops backups, maintenance, retention and tasks until it is unset. What is stored stays.
                  type: boolean
                schedule:
                  default: "@daily"
                  description: When full snapshots are taken, in cron fields or as @daily. The first one is taken at once.
                  type: string
                  maxLength: 256
                  x-kubernetes-validations:
                    - rule: self.matches(r'^\s*((CRON_)?TZ=\S+\s+)?(@\w+(\s+\w+)?|[^@\s]\S*(\s+\S+){4,5})\s*$')
                      message: write five or six cron fields such as "0 3 * * *", or @hourly, @daily, @weekly or "@every 6h"
                deltaPeriod:
                  default: 10s
                  description: How often changes are stored; `0s` stores only fulls.
                  type: string
                  maxLength: 32
                  x-kubernetes-validations:
                    - rule: self.matches(r'^(0|([0-9]+(\.[0-9]+)? ?(ms|s|m|h|d|w|(sec|second|min|minute|hour|day|week)s?) ?|[0-9]{1,3} ?(mo|y|(month|year)s?) ?)+)$')
                      message: write a duration such as 30s or 1d12h, with the units ms, s, m, h, d, w, mo and y
                timezone:
                  default: UTC
                  description: The time zone of schedules and retention.
                  type: string
                  minLength: 1
                  maxLength: 64
                compression:
                  default: zstd
                  description: How fulls and deltas are compressed.
                  type: string
                  enum:
                    - none
                    - gzip
                    - zstd
                retention:
                  description: "Default: every revision since the oldest of 240 fulls, and that of a week at least. With `preset=recommended` in the chart, a new repository keeps 7 fulls and every revision of a week."
                  type: object
                  properties:
                    pointInTimeWindow:
                      description: Every revision younger than this, such as 7d, stays restorable.
                      type: string
                      maxLength: 32
                      x-kubernetes-validations:
                        - rule: self.matches(r'^(0|([0-9]+(\.[0-9]+)? ?(ms|s|m|h|d|w|(sec|second|min|minute|hour|day|week)s?) ?|[0-9]{1,3} ?(mo|y|(month|year)s?) ?)+)$')
                          message: write a duration such as 30s or 1d12h, with the units ms, s, m, h, d, w, mo and y
                    keepWithin:
                      description: Keeps every full younger than this, such as 4w.
                      type: string
                      maxLength: 32
                      x-kubernetes-validations:
                        - rule: self.matches(r'^(0|([0-9]+(\.[0-9]+)? ?(ms|s|m|h|d|w|(sec|second|min|minute|hour|day|week)s?) ?|[0-9]{1,3} ?(mo|y|(month|year)s?) ?)+)$')
                          message: write a duration such as 30s or 1d12h, with the units ms, s, m, h, d, w, mo and y
                    keepLast:
                      description: Keeps this number of the newest fulls.
                      type: integer
                      minimum: 0
                      maximum: 1000000
                      format: int64
                    keepHourly:
                      description: Keeps the last full of this number of hours.
                      type: integer
                      minimum: 0
                      maximum: 1000000
                      format: int64
                    keepDaily:
                      description: Keeps the last full of this number of days.
                      type: integer
                      minimum: 0
                      maximum: 1000000
                      format: int64
                    keepWeekly:
                      description: Keeps the last full of this number of weeks.
                      type: integer
                      minimum: 0
                      maximum: 1000000
                      format: int64
                    keepMonthly:
                      description: Keeps the last full of this number of months.
                      type: integer
                      minimum: 0
                      maximum: 1000000
                      format: int64
                    keepYearly:
                      description: Keeps the last full of this number of years.
                      type: integer
                      minimum: 0
                      maximum: 1000000
                      format: int64
                maintenance:
                  description: "What keeps the database of etcd small. Default: nothing."
                  type: object
                  properties:
                    defrag:
                      description: "Defragments one member after the other. Absent: never."
                      type: object
                      properties:
                        schedule:
                          default: 0 0 */3 * *
                          description: When, in cron fields or as @weekly.
                          type: string
                          maxLength: 256
                          x-kubernetes-validations:
                            - rule: self.matches(r'^\s*((CRON_)?TZ=\S+\s+)?(@\w+(\s+\w+)?|[^@\s]\S*(\s+\S+){4,5})\s*$')
                              message: write five or six cron fields such as "0 3 * * *", or @hourly, @daily, @weekly or "@every 6h"
                    compaction:
                      description: "Compacts history that is older and already in the store. Absent: never."
                      type: object
                      properties:
                        keep:
                          description: etcd keeps the history of this time, such as 1h.
                          type: string
                          maxLength: 32
                          x-kubernetes-validations:
                            - rule: self.matches(r'^(0|([0-9]+(\.[0-9]+)? ?(ms|s|m|h|d|w|(sec|second|min|minute|hour|day|week)s?) ?|[0-9]{1,3} ?(mo|y|(month|year)s?) ?)+)$')
                              message: write a duration such as 30s or 1d12h, with the units ms, s, m, h, d, w, mo and y
                        keepRevisions:
                          description: etcd keeps this number of revisions. With `keep`, the longer counts.
                          type: integer
                          minimum: 1
                          maximum: 9007199254740991
                          format: int64
                      x-kubernetes-validations:
                        - rule: "((has(self.keep) ? 1 : 0) + (has(self.keepRevisions) ? 1 : 0)) > 0"
                          message: name keep or keepRevisions
                proof:
                  description: "When a restore is rehearsed and compared with etcd. Default: daily, and after the first fulls."
                  type: object
                  properties:
                    enabled:
                      default: true
                      description: Whether proofs run by themselves.
                      type: boolean
                    schedule:
                      description: "When, in cron fields or as @daily. Default: at 03:17."
                      type: string
                      maxLength: 256
                      x-kubernetes-validations:
                        - rule: self.matches(r'^\s*((CRON_)?TZ=\S+\s+)?(@\w+(\s+\w+)?|[^@\s]\S*(\s+\S+){4,5})\s*$')
                          message: write five or six cron fields such as "0 3 * * *", or @hourly, @daily, @weekly or "@every 6h"
                encryption:
                  description: Encrypts the backups before they leave the pods.
                  type: object
                  properties:
                    recipients:
                      description: Public age keys, in addition to those of the store.
                      minItems: 1
                      maxItems: 10
                      type: array
                      items:
                        type: string
                        maxLength: 4096
                        x-kubernetes-validations:
                          - rule: self.matches(r'^age1[0-9a-z]+$')
                            message: write a public age key, which begins with age1
                    identity:
                      description: A private age key, with which proofs and tasks open the backups.
                      type: object
                      properties:
                        secretName:
                          type: string
                          maxLength: 253
                          x-kubernetes-validations:
                            - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                              message: write a name of lower-case letters, digits, dashes and dots
                          description: A Secret in the namespace of this resource.
                        key:
                          default: identity
                          description: The key in that Secret.
                          type: string
                          maxLength: 253
                          x-kubernetes-validations:
                            - rule: self.matches(r'^\.?[-_a-zA-Z0-9][-._a-zA-Z0-9]*$')
                              message: write a key of letters, digits, dashes, underscores and dots
                      required:
                        - secretName
              required:
                - etcd
              description: What is asked for.
            status:
              type: object
              properties:
                observedGeneration:
                  description: The generation of the spec that this describes.
                  type: integer
                  minimum: 0
                  maximum: 9007199254740991
                  format: int64
                observedAt:
                  description: When the operator last confirmed this status. It does so every minute, and less often for over 60 backups.
                  type: string
                  format: date-time
                store:
                  description: "The place that holds the backups. Absent: none was made yet."
                  type: string
                cluster:
                  description: The name of the repository, for `--cluster-name` and `restore.source`.
                  type: string
                restorable:
                  description: The newest range in which every revision can be restored.
                  type: object
                  properties:
                    timeline:
                      type: integer
                      minimum: 1
                      maximum: 9007199254740991
                      description: The timeline of the range. A new one begins when the history of etcd breaks.
                      format: int64
                    fromRevision:
                      type: integer
                      minimum: 0
                      maximum: 9007199254740991
                      description: The oldest revision.
                      format: int64
                    toRevision:
                      type: integer
                      minimum: 0
                      maximum: 9007199254740991
                      description: The newest revision.
                      format: int64
                    fromTime:
                      description: The time of the oldest revision.
                      type: string
                      format: date-time
                    toTime:
                      description: The time of the newest revision.
                      type: string
                      format: date-time
                  required:
                    - timeline
                    - fromRevision
                    - toRevision
                provenRevision:
                  description: Up to here, a restore gave the hash that etcd had.
                  type: integer
                  minimum: 0
                  maximum: 9007199254740991
                  format: int64
                provenAt:
                  description: When the last proof ended.
                  type: string
                  format: date-time
                lag:
                  description: "The age of the oldest change that may not be stored. Absent: unknown."
                  type: string
                lagRevisions:
                  description: "Revisions of etcd that are not stored. Absent: unknown."
                  type: integer
                  minimum: 0
                  maximum: 9007199254740991
                  format: int64
                recoveryTime:
                  description: "How long the last rehearsed restore took. Absent: none was made."
                  type: string
                lastFullAt:
                  description: When the last full snapshot was stored.
                  type: string
                  format: date-time
                conditions:
                  description: "Accepted: this spec is in force. Ready: backups are current. Proven: the last proof succeeded. Healthy: neither etcd nor its backups have a problem."
                  type: array
                  items:
                    type: object
                    properties:
                      type:
                        type: string
                        description: What the condition is about.
                      status:
                        type: string
                        enum:
                          - "True"
                          - "False"
                          - Unknown
                        description: Whether it holds.
                      reason:
                        type: string
                        description: The cause in one word, for programs.
                      message:
                        type: string
                        description: The cause, for people.
                      lastTransitionTime:
                        type: string
                        format: date-time
                        description: When the status last changed.
                      observedGeneration:
                        description: The generation of the spec that this describes.
                        type: integer
                        minimum: 0
                        maximum: 9007199254740991
                        format: int64
                    required:
                      - type
                      - status
                      - reason
                      - message
                      - lastTransitionTime
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - type
              description: What the operator has observed.
          x-kubernetes-validations:
            - rule: size(self.metadata.name) <= 63
              message: the name has at most 63 characters
