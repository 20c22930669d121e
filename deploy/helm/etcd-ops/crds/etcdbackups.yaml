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
                          pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                        port:
                          default: 2379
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
                        pattern: ^(https?:\/\/)?[^\s/@?#]+$
                    tls:
                      description: Turns TLS on. Without any field, the public authorities are trusted.
                      type: object
                      properties:
                        secretName:
                          description: "A Secret as cert-manager writes it: `ca.crt`, and `tls.crt` with `tls.key`. Absent keys are not used."
                          type: string
                          maxLength: 253
                          pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                        ca:
                          description: The CA of the servers, if it is kept elsewhere.
                          type: object
                          properties:
                            secretName:
                              type: string
                              maxLength: 253
                              pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                              description: A Secret in the namespace of this resource.
                            key:
                              default: ca.crt
                              description: The key in that Secret.
                              type: string
                              maxLength: 253
                              pattern: ^\.?[-_a-zA-Z0-9][-._a-zA-Z0-9]*$
                          required:
                            - secretName
                        cert:
                          description: The client certificate, if it is kept elsewhere.
                          type: object
                          properties:
                            secretName:
                              type: string
                              maxLength: 253
                              pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                              description: A Secret in the namespace of this resource.
                            key:
                              default: tls.crt
                              description: The key in that Secret.
                              type: string
                              maxLength: 253
                              pattern: ^\.?[-_a-zA-Z0-9][-._a-zA-Z0-9]*$
                          required:
                            - secretName
                        key:
                          description: The key of that certificate.
                          type: object
                          properties:
                            secretName:
                              type: string
                              maxLength: 253
                              pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                              description: A Secret in the namespace of this resource.
                            key:
                              default: tls.key
                              description: The key in that Secret.
                              type: string
                              maxLength: 253
                              pattern: ^\.?[-_a-zA-Z0-9][-._a-zA-Z0-9]*$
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
                          type: string
                          minLength: 1
                          maxLength: 256
                        password:
                          type: object
                          properties:
                            secretName:
                              type: string
                              maxLength: 253
                              pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                              description: A Secret in the namespace of this resource.
                            key:
                              default: password
                              description: The key in that Secret.
                              type: string
                              maxLength: 253
                              pattern: ^\.?[-_a-zA-Z0-9][-._a-zA-Z0-9]*$
                          required:
                            - secretName
                      required:
                        - password
                    maintenanceAuth:
                      description: "A user with the role `root`, for snapshots, maintenance and tasks. Default: `auth`."
                      type: object
                      properties:
                        username:
                          default: root
                          type: string
                          minLength: 1
                          maxLength: 256
                        password:
                          type: object
                          properties:
                            secretName:
                              type: string
                              maxLength: 253
                              pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                              description: A Secret in the namespace of this resource.
                            key:
                              default: password
                              description: The key in that Secret.
                              type: string
                              maxLength: 253
                              pattern: ^\.?[-_a-zA-Z0-9][-._a-zA-Z0-9]*$
                          required:
                            - secretName
                      required:
                        - password
                  x-kubernetes-validations:
                    - rule: "((has(self.service) ? 1 : 0) + (has(self.endpoints) ? 1 : 0)) == 1"
                      message: name either service or endpoints
                  description: The etcd to back up.
                store:
                  description: "The EtcdStore. Default: the one named `default` in the operator's namespace."
                  type: object
                  properties:
                    name:
                      type: string
                      maxLength: 253
                      pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                    namespace:
                      description: "Default: the namespace of this resource."
                      type: string
                      maxLength: 63
                      pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                  required:
                    - name
                schedule:
                  default: "@daily"
                  description: When full snapshots are taken. The first one is taken at once.
                  type: string
                  maxLength: 256
                  pattern: ^\s*((CRON_)?TZ=\S+\s+)?(@\w+(\s+\w+)?|[^@\s]\S*(\s+\S+){4,5})\s*$
                deltaPeriod:
                  default: 10s
                  description: How often changes are stored; `0s` stores only fulls.
                  type: string
                  maxLength: 32
                  pattern: ^(0|([0-9]+(\.[0-9]+)? ?(ms|s|m|h|d|w|(sec|second|min|minute|hour|day|week)s?) ?|[0-9]{1,3} ?(mo|y|(month|year)s?) ?)+)$
                timezone:
                  default: UTC
                  description: The time zone of schedules and retention.
                  type: string
                  minLength: 1
                  maxLength: 64
                compression:
                  default: zstd
                  type: string
                  enum:
                    - none
                    - gzip
                    - zstd
                retention:
                  description: "Default: every revision since the oldest of 240 fulls, and that of a week at least."
                  type: object
                  properties:
                    pointInTimeWindow:
                      description: Every revision younger than this stays restorable.
                      type: string
                      maxLength: 32
                      pattern: ^(0|([0-9]+(\.[0-9]+)? ?(ms|s|m|h|d|w|(sec|second|min|minute|hour|day|week)s?) ?|[0-9]{1,3} ?(mo|y|(month|year)s?) ?)+)$
                    keepWithin:
                      description: Keeps every full younger than this.
                      type: string
                      maxLength: 32
                      pattern: ^(0|([0-9]+(\.[0-9]+)? ?(ms|s|m|h|d|w|(sec|second|min|minute|hour|day|week)s?) ?|[0-9]{1,3} ?(mo|y|(month|year)s?) ?)+)$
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
                  type: object
                  properties:
                    defrag:
                      description: "Defragments one member after the other. Absent: never."
                      type: object
                      properties:
                        schedule:
                          default: 0 0 */3 * *
                          type: string
                          maxLength: 256
                          pattern: ^\s*((CRON_)?TZ=\S+\s+)?(@\w+(\s+\w+)?|[^@\s]\S*(\s+\S+){4,5})\s*$
                    compaction:
                      description: "Compacts history that is older and already in the store. Absent: never."
                      type: object
                      properties:
                        keep:
                          type: string
                          maxLength: 32
                          pattern: ^(0|([0-9]+(\.[0-9]+)? ?(ms|s|m|h|d|w|(sec|second|min|minute|hour|day|week)s?) ?|[0-9]{1,3} ?(mo|y|(month|year)s?) ?)+)$
                        keepRevisions:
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
                      type: boolean
                    schedule:
                      type: string
                      maxLength: 256
                      pattern: ^\s*((CRON_)?TZ=\S+\s+)?(@\w+(\s+\w+)?|[^@\s]\S*(\s+\S+){4,5})\s*$
                encryption:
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
                        pattern: ^age1[0-9a-z]+$
                    identity:
                      description: A private age key, with which proofs and tasks open the backups.
                      type: object
                      properties:
                        secretName:
                          type: string
                          maxLength: 253
                          pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                          description: A Secret in the namespace of this resource.
                        key:
                          default: identity
                          description: The key in that Secret.
                          type: string
                          maxLength: 253
                          pattern: ^\.?[-_a-zA-Z0-9][-._a-zA-Z0-9]*$
                      required:
                        - secretName
              required:
                - etcd
            status:
              type: object
              properties:
                observedGeneration:
                  type: integer
                  minimum: 0
                  maximum: 9007199254740991
                  format: int64
                observedAt:
                  description: When the figures were read. They are written again when they change.
                  type: string
                  format: date-time
                cluster:
                  description: The name of the repository, for `--cluster-name`.
                  type: string
                restorable:
                  description: The newest range in which every revision can be restored.
                  type: object
                  properties:
                    timeline:
                      type: integer
                      minimum: 1
                      maximum: 9007199254740991
                      format: int64
                    fromRevision:
                      type: integer
                      minimum: 0
                      maximum: 9007199254740991
                      format: int64
                    toRevision:
                      type: integer
                      minimum: 0
                      maximum: 9007199254740991
                      format: int64
                    fromTime:
                      type: string
                      format: date-time
                    toTime:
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
                  type: string
                  format: date-time
                conditions:
                  description: "Accepted: this spec is in force. Ready: backups are current. Proven: the last proof succeeded."
                  type: array
                  items:
                    type: object
                    properties:
                      type:
                        type: string
                      status:
                        type: string
                        enum:
                          - "True"
                          - "False"
                          - Unknown
                      reason:
                        type: string
                      message:
                        type: string
                      lastTransitionTime:
                        type: string
                        format: date-time
                      observedGeneration:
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
          x-kubernetes-validations:
            - rule: size(self.metadata.name) <= 63
              message: the name has at most 63 characters
