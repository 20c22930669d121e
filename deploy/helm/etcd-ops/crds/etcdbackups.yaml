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
          description: The continuous backup of one etcd cluster. Deleting this resource stops the backup, and keeps the existing backups.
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
                      description: The Kubernetes Service of etcd, which must be in this namespace. etcd-ops connects to it as `<name>.<namespace>.svc`.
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
                          description: The client port of the Service.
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
                      description: Enables TLS for connections to etcd. If this object is empty, the certificate of etcd is verified against the public certificate authorities.
                      type: object
                      properties:
                        secretName:
                          description: A Secret in the format that cert-manager uses. It can contain a CA certificate (`ca.crt`), a client certificate with its private key (`tls.crt` and `tls.key`), or both.
                          type: string
                          maxLength: 253
                          x-kubernetes-validations:
                            - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                              message: write a name of lower-case letters, digits, dashes and dots
                        ca:
                          description: The CA certificate of the etcd servers, if it is not in the Secret `secretName`.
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
                          description: The client certificate, if it is not in the Secret `secretName`.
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
                          description: The private key of the client certificate.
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
                          message: cert and key must be set together
                    auth:
                      description: An etcd user with permission to read all keys.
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
                          description: The Secret key that contains the password of the user.
                      required:
                        - password
                    maintenanceAuth:
                      description: "An etcd user with the role `root`, which is used for snapshots, maintenance and EtcdTasks. Default: the user in `auth`."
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
                          description: The Secret key that contains the password of the user.
                      required:
                        - password
                  x-kubernetes-validations:
                    - rule: "((has(self.service) ? 1 : 0) + (has(self.endpoints) ? 1 : 0)) == 1"
                      message: set either service or endpoints
                  description: The etcd to back up.
                store:
                  description: "The EtcdStore for the backups. Default: the EtcdStore `default` in the operator's namespace. Once backups exist, changing the store must be confirmed with the annotation etcd-ops.io/new-store."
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
                  description: If true, pauses backups, maintenance, retention and tasks. Existing backups are kept.
                  type: boolean
                schedule:
                  default: "@daily"
                  description: When to take full snapshots, as a cron expression or a shortcut such as @daily. The first full snapshot is taken immediately.
                  type: string
                  maxLength: 256
                  x-kubernetes-validations:
                    - rule: self.matches(r'^\s*((CRON_)?TZ=\S+\s+)?(@\w+(\s+\w+)?|[^@\s]\S*(\s+\S+){4,5})\s*$')
                      message: write five or six cron fields such as "0 3 * * *", or @hourly, @daily, @weekly or "@every 6h"
                deltaPeriod:
                  default: 10s
                  description: How often changes are uploaded as a delta (an incremental backup). With `0s`, only full snapshots are taken.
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
                  description: How full snapshots and deltas are compressed.
                  type: string
                  enum:
                    - none
                    - gzip
                    - zstd
                retention:
                  description: The retention policy. By default, an existing repository keeps its recorded policy. In a new repository, the newest 240 full snapshots are kept, together with every revision since the oldest of these snapshots. The default also keeps at least one week of revisions. If the Helm chart is installed with `preset=recommended`, the default for a new repository is 7 full snapshots and one week of revisions.
                  type: object
                  properties:
                    pointInTimeWindow:
                      description: The length of the recent period in which every revision can be restored, for example 7d.
                      type: string
                      maxLength: 32
                      x-kubernetes-validations:
                        - rule: self.matches(r'^(0|([0-9]+(\.[0-9]+)? ?(ms|s|m|h|d|w|(sec|second|min|minute|hour|day|week)s?) ?|[0-9]{1,3} ?(mo|y|(month|year)s?) ?)+)$')
                          message: write a duration such as 30s or 1d12h, with the units ms, s, m, h, d, w, mo and y
                    keepWithin:
                      description: Keeps every full snapshot that is newer than this age, for example 4w.
                      type: string
                      maxLength: 32
                      x-kubernetes-validations:
                        - rule: self.matches(r'^(0|([0-9]+(\.[0-9]+)? ?(ms|s|m|h|d|w|(sec|second|min|minute|hour|day|week)s?) ?|[0-9]{1,3} ?(mo|y|(month|year)s?) ?)+)$')
                          message: write a duration such as 30s or 1d12h, with the units ms, s, m, h, d, w, mo and y
                    keepLast:
                      description: The number of most recent full snapshots to keep.
                      type: integer
                      minimum: 0
                      maximum: 1000000
                      format: int64
                    keepHourly:
                      description: The number of hours for which the last full snapshot of each hour is kept.
                      type: integer
                      minimum: 0
                      maximum: 1000000
                      format: int64
                    keepDaily:
                      description: The number of days for which the last full snapshot of each day is kept.
                      type: integer
                      minimum: 0
                      maximum: 1000000
                      format: int64
                    keepWeekly:
                      description: The number of weeks for which the last full snapshot of each week is kept.
                      type: integer
                      minimum: 0
                      maximum: 1000000
                      format: int64
                    keepMonthly:
                      description: The number of months for which the last full snapshot of each month is kept.
                      type: integer
                      minimum: 0
                      maximum: 1000000
                      format: int64
                    keepYearly:
                      description: The number of years for which the last full snapshot of each year is kept.
                      type: integer
                      minimum: 0
                      maximum: 1000000
                      format: int64
                maintenance:
                  description: "Compaction and defragmentation, which keep the database of etcd small. Default: neither runs."
                  type: object
                  properties:
                    defrag:
                      description: "Defragments the members one at a time. Default: never."
                      type: object
                      properties:
                        schedule:
                          default: 0 0 */3 * *
                          description: When to defragment, as a cron expression or a shortcut such as @weekly.
                          type: string
                          maxLength: 256
                          x-kubernetes-validations:
                            - rule: self.matches(r'^\s*((CRON_)?TZ=\S+\s+)?(@\w+(\s+\w+)?|[^@\s]\S*(\s+\S+){4,5})\s*$')
                              message: write five or six cron fields such as "0 3 * * *", or @hourly, @daily, @weekly or "@every 6h"
                    compaction:
                      description: "Compacts old revisions in etcd, but only after they have been backed up. Default: never."
                      type: object
                      properties:
                        keep:
                          description: How long etcd keeps old revisions before they are compacted, for example 1h.
                          type: string
                          maxLength: 32
                          x-kubernetes-validations:
                            - rule: self.matches(r'^(0|([0-9]+(\.[0-9]+)? ?(ms|s|m|h|d|w|(sec|second|min|minute|hour|day|week)s?) ?|[0-9]{1,3} ?(mo|y|(month|year)s?) ?)+)$')
                              message: write a duration such as 30s or 1d12h, with the units ms, s, m, h, d, w, mo and y
                        keepRevisions:
                          description: The number of revisions that etcd keeps. If `keep` is also set, the setting that keeps more revisions applies.
                          type: integer
                          minimum: 1
                          maximum: 9007199254740991
                          format: int64
                      x-kubernetes-validations:
                        - rule: "((has(self.keep) ? 1 : 0) + (has(self.keepRevisions) ? 1 : 0)) > 0"
                          message: set keep or keepRevisions
                proof:
                  description: Scheduled test restores, which restore a backup and compare the data with etcd. By default, they run daily, and also after the first full snapshots of a new backup.
                  type: object
                  properties:
                    enabled:
                      default: true
                      description: Whether test restores run automatically.
                      type: boolean
                    schedule:
                      description: "When to run test restores, as a cron expression or a shortcut such as @daily. Default: daily at 03:17."
                      type: string
                      maxLength: 256
                      x-kubernetes-validations:
                        - rule: self.matches(r'^\s*((CRON_)?TZ=\S+\s+)?(@\w+(\s+\w+)?|[^@\s]\S*(\s+\S+){4,5})\s*$')
                          message: write five or six cron fields such as "0 3 * * *", or @hourly, @daily, @weekly or "@every 6h"
                encryption:
                  description: Encrypts the backups in the etcd-ops pods, before they are uploaded.
                  type: object
                  properties:
                    recipients:
                      description: Public keys for age encryption. They are used in addition to the keys in the EtcdStore.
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
                      description: The private key for age encryption. Test restores and EtcdTasks use it to decrypt the backups.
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
                encrypt:
                  description: Turns encryption off, unless this resource or its EtcdStore has public keys. Without this field, an encrypted repository stays encrypted with its recorded keys.
                  type: boolean
                  enum:
                    - false
              required:
                - etcd
              description: The desired state.
            status:
              type: object
              properties:
                observedGeneration:
                  description: The generation of the spec that this status describes.
                  type: integer
                  minimum: 0
                  maximum: 9007199254740991
                  format: int64
                observedAt:
                  description: When the operator last confirmed this status. The operator does so every minute, or less often if there are more than 60 EtcdBackups.
                  type: string
                  format: date-time
                store:
                  description: The location of the backups. Absent until the first backup exists.
                  type: string
                cluster:
                  description: The name under which the backups are stored (the repository). Use this name in `--cluster-name` and `restore.source`.
                  type: string
                restorable:
                  description: The newest range in which every revision can be restored.
                  type: object
                  properties:
                    timeline:
                      type: integer
                      minimum: 1
                      maximum: 9007199254740991
                      description: The number of the backup history (timeline) that contains the restorable revisions. A new timeline begins when the history of etcd diverges, for example after a restore.
                      format: int64
                    fromRevision:
                      type: integer
                      minimum: 0
                      maximum: 9007199254740991
                      description: The oldest restorable revision.
                      format: int64
                    toRevision:
                      type: integer
                      minimum: 0
                      maximum: 9007199254740991
                      description: The newest restorable revision.
                      format: int64
                    fromTime:
                      description: The time of the oldest restorable revision.
                      type: string
                      format: date-time
                    toTime:
                      description: The time of the newest restorable revision.
                      type: string
                      format: date-time
                  required:
                    - timeline
                    - fromRevision
                    - toRevision
                provenRevision:
                  description: The revision up to which the backups are verified. At this revision, the data of a test restore matched a hash that etcd had reported.
                  type: integer
                  minimum: 0
                  maximum: 9007199254740991
                  format: int64
                provenAt:
                  description: When the last test restore ended.
                  type: string
                  format: date-time
                lag:
                  description: The age of the oldest change that might still be missing from the backups. Absent if unknown.
                  type: string
                lagRevisions:
                  description: The number of revisions that are not uploaded yet. Absent if unknown.
                  type: integer
                  minimum: 0
                  maximum: 9007199254740991
                  format: int64
                recoveryTime:
                  description: How long the last test restore took. Absent if none has run.
                  type: string
                lastFullAt:
                  description: When the last full snapshot was uploaded.
                  type: string
                  format: date-time
                conditions:
                  description: There are four conditions. Accepted means that this spec is in effect. Ready means that the backups are up to date. Proven means that the last test restore succeeded. Healthy means that the verdict on etcd and its backups is good.
                  type: array
                  items:
                    type: object
                    properties:
                      type:
                        type: string
                        description: The type of the condition.
                      status:
                        type: string
                        enum:
                          - "True"
                          - "False"
                          - Unknown
                        description: Whether the condition is met.
                      reason:
                        type: string
                        description: A machine-readable reason for the status, in one word.
                      message:
                        type: string
                        description: A human-readable explanation of the status.
                      lastTransitionTime:
                        type: string
                        format: date-time
                        description: When the status last changed.
                      observedGeneration:
                        description: The generation of the spec that this status describes.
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
              description: The state that the operator has observed.
          x-kubernetes-validations:
            - rule: size(self.metadata.name) <= 63
              message: the name must have at most 63 characters
