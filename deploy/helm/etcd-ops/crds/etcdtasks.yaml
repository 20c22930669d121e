# Made by tools/docs/src/write-docs.ts from the schemas in services/operator/src/resources.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: etcdtasks.etcd-ops.io
  labels:
    app.kubernetes.io/name: etcd-ops
spec:
  group: etcd-ops.io
  scope: Namespaced
  names:
    kind: EtcdTask
    plural: etcdtasks
    singular: etcdtask
    categories:
      - etcd-ops
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - name: Backup
          type: string
          jsonPath: .spec.backupName
        - name: Type
          type: string
          jsonPath: .status.type
        - name: Phase
          type: string
          jsonPath: .status.phase
        - name: Plan
          type: string
          jsonPath: .status.plan.id
        - name: Progress
          type: string
          jsonPath: .status.progress
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
        - name: Message
          type: string
          jsonPath: .status.message
          priority: 1
      schema:
        openAPIV3Schema:
          description: A one-time operation on an EtcdBackup, such as a snapshot or a restore. A task that writes to etcd waits for approval.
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
                backupName:
                  description: The name of an EtcdBackup in this namespace. If the task uses restore.source or removeOldData, name the EtcdBackup that backs up the target StatefulSet, or omit this field if that StatefulSet has no EtcdBackup.
                  type: string
                  maxLength: 253
                  x-kubernetes-validations:
                    - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                      message: write a name of lower-case letters, digits, dashes and dots
                snapshot:
                  description: Takes a full snapshot now.
                  type: object
                pin:
                  description: Keeps a point in time restorable, regardless of the retention policy.
                  type: object
                  properties:
                    name:
                      description: A name by which other tasks and commands can refer to this point in time.
                      type: string
                      minLength: 1
                      maxLength: 63
                    reason:
                      type: string
                      minLength: 1
                      maxLength: 500
                      description: Why this point in time must be kept. The text is shown to anyone who lists the pins later.
                    at:
                      description: "The point in time to pin. Default: now."
                      type: object
                      properties:
                        revision:
                          description: Selects this etcd revision.
                          type: integer
                          minimum: 1
                          maximum: 9007199254740991
                          format: int64
                        time:
                          description: Selects the newest revision that is known to have been written at or before this time.
                          type: string
                          format: date-time
                        beforeDelete:
                          description: Selects the revision just before the most recent deletion of this key.
                          type: string
                          minLength: 1
                          maxLength: 4096
                        beforeDeletePrefix:
                          description: Selects the revision just before the most recent deletion of keys with this prefix.
                          type: string
                          minLength: 1
                          maxLength: 4096
                        pin:
                          description: Selects a pinned revision, which is a revision that is protected from automatic deletion. Give the name of the pin, its id, or the last eight digits of the id. If the backups have diverged histories, give the name of the state that the error shows.
                          type: string
                          maxLength: 63
                          x-kubernetes-validations:
                            - rule: self.matches(r'^(([0-9]{13}-)?[0-9a-f]{8}|[^0-9 /][^ /]*)$')
                              message: write the name or the id of a pin (a backup that is protected from deletion), as shown in status.result.pin of an EtcdTask
                        timeline:
                          description: "The backup history (timeline) that contains the point in time. A new timeline begins, for example, after a restore. Default: the newest timeline."
                          type: integer
                          minimum: 1
                          maximum: 9007199254740991
                          format: int64
                      x-kubernetes-validations:
                        - rule: "((has(self.revision) ? 1 : 0) + (has(self.time) ? 1 : 0) + (has(self.beforeDelete) ? 1 : 0) + (has(self.beforeDeletePrefix) ? 1 : 0) + (has(self.pin) ? 1 : 0)) <= 1"
                          message: set only one of revision, time, beforeDelete, beforeDeletePrefix, pin
                        - rule: "!has(self.pin) || !has(self.timeline)"
                          message: pin and timeline cannot be combined, because a pin already belongs to one backup history; remove timeline
                    until:
                      description: "When the pin expires. Default: never."
                      type: string
                      format: date-time
                  required:
                    - reason
                prove:
                  description: Runs a test restore, and compares the result with the hashes recorded from etcd.
                  type: object
                  properties:
                    all:
                      description: Tests all backups. By default, only the newest full snapshots and their deltas are tested.
                      type: boolean
                undelete:
                  description: Writes deleted keys back into the running etcd.
                  type: object
                  properties:
                    keys:
                      description: Selects these keys.
                      minItems: 1
                      maxItems: 100
                      type: array
                      items:
                        type: string
                        minLength: 1
                        maxLength: 4096
                    prefix:
                      description: Selects all keys with this prefix.
                      type: string
                      minLength: 1
                      maxLength: 4096
                    namespaces:
                      description: Selects Kubernetes objects in these namespaces.
                      minItems: 1
                      maxItems: 100
                      type: array
                      items:
                        type: string
                        minLength: 1
                        maxLength: 253
                    kinds:
                      description: Selects Kubernetes objects of these kinds.
                      minItems: 1
                      maxItems: 100
                      type: array
                      items:
                        type: string
                        minLength: 1
                        maxLength: 253
                    names:
                      description: Selects Kubernetes objects with these names.
                      minItems: 1
                      maxItems: 100
                      type: array
                      items:
                        type: string
                        minLength: 1
                        maxLength: 253
                    selector:
                      description: Selects Kubernetes objects with these labels, as `kubectl -l` does.
                      type: string
                      minLength: 1
                      maxLength: 4096
                    registryPrefix:
                      description: The API server's `--etcd-prefix`.
                      type: string
                      minLength: 1
                      maxLength: 1024
                    deletion:
                      description: Undoes the deletion, or group of deletions, with this id. Separate several ids with commas. A key selection limits which keys are restored.
                      type: string
                      minLength: 1
                      maxLength: 4096
                    since:
                      description: Undoes all deletions since this time, except routine deletions such as expired leases.
                      type: string
                      format: date-time
                    from:
                      description: "The point in time from which keys are restored. Default: just before the most recent deletion of the selected keys."
                      type: object
                      properties:
                        revision:
                          description: Selects this etcd revision.
                          type: integer
                          minimum: 1
                          maximum: 9007199254740991
                          format: int64
                        time:
                          description: Selects the newest revision that is known to have been written at or before this time.
                          type: string
                          format: date-time
                        beforeDelete:
                          description: Selects the revision just before the most recent deletion of this key.
                          type: string
                          minLength: 1
                          maxLength: 4096
                        beforeDeletePrefix:
                          description: Selects the revision just before the most recent deletion of keys with this prefix.
                          type: string
                          minLength: 1
                          maxLength: 4096
                        pin:
                          description: Selects a pinned revision, which is a revision that is protected from automatic deletion. Give the name of the pin, its id, or the last eight digits of the id. If the backups have diverged histories, give the name of the state that the error shows.
                          type: string
                          maxLength: 63
                          x-kubernetes-validations:
                            - rule: self.matches(r'^(([0-9]{13}-)?[0-9a-f]{8}|[^0-9 /][^ /]*)$')
                              message: write the name or the id of a pin (a backup that is protected from deletion), as shown in status.result.pin of an EtcdTask
                        timeline:
                          description: "The backup history (timeline) that contains the point in time. A new timeline begins, for example, after a restore. Default: the newest timeline."
                          type: integer
                          minimum: 1
                          maximum: 9007199254740991
                          format: int64
                      x-kubernetes-validations:
                        - rule: "((has(self.revision) ? 1 : 0) + (has(self.time) ? 1 : 0) + (has(self.beforeDelete) ? 1 : 0) + (has(self.beforeDeletePrefix) ? 1 : 0) + (has(self.pin) ? 1 : 0)) <= 1"
                          message: set only one of revision, time, beforeDelete, beforeDeletePrefix, pin
                        - rule: "!has(self.pin) || !has(self.timeline)"
                          message: pin and timeline cannot be combined, because a pin already belongs to one backup history; remove timeline
                    toPrefix:
                      description: Restores the keys under this prefix. It replaces the selected prefix, or else is prepended to each key.
                      type: string
                      minLength: 1
                      maxLength: 262144
                    toNamespace:
                      description: Restores the objects of one namespace into this namespace, as new objects.
                      type: string
                      minLength: 1
                      maxLength: 63
                    overwrite:
                      description: Also overwrites existing keys that have a different value.
                      type: boolean
                    generated:
                      description: Also includes objects that controllers recreate.
                      type: boolean
                    orphans:
                      description: Also restores objects whose owner no longer exists, and removes their ownerReferences.
                      type: boolean
                    cancelDeletion:
                      description: Cancels the pending deletion of PersistentVolumeClaims and PersistentVolumes.
                      type: boolean
                    accept:
                      description: "Writes despite these risks: `encryption-key=<name>`, `api-version` or `address`."
                      maxItems: 100
                      type: array
                      items:
                        type: string
                        maxLength: 4096
                        x-kubernetes-validations:
                          - rule: self.matches(r'^(encryption-key|api-version|address|encryption-key=.+)$')
                            message: write encryption-key, api-version, address or encryption-key=<name>
                    leasedKeys:
                      description: Whether keys that had a lease get a new lease (the default) or are skipped. A rollback detaches a key from another live lease only if `renew` is set explicitly.
                      type: string
                      enum:
                        - renew
                        - leave-out
                    leaseUnknownTtlSeconds:
                      description: The TTL to use for a lease whose original TTL is not in any backup.
                      type: integer
                      minimum: 1
                      maximum: 9000000000
                      format: int64
                  x-kubernetes-validations:
                    - rule: "((has(self.keys) ? 1 : 0) + (has(self.prefix) ? 1 : 0) + (has(self.namespaces) ? 1 : 0) + (has(self.kinds) ? 1 : 0) + (has(self.names) ? 1 : 0) + (has(self.selector) ? 1 : 0) + (has(self.deletion) ? 1 : 0) + (has(self.since) ? 1 : 0)) > 0"
                      message: select keys, a prefix, namespaces, kinds or names, or name a deletion
                rollback:
                  description: Rolls selected keys of the running etcd back to a point in time.
                  type: object
                  properties:
                    keys:
                      description: Selects these keys.
                      minItems: 1
                      maxItems: 100
                      type: array
                      items:
                        type: string
                        minLength: 1
                        maxLength: 4096
                    prefix:
                      description: Selects all keys with this prefix.
                      type: string
                      minLength: 1
                      maxLength: 4096
                    namespaces:
                      description: Selects Kubernetes objects in these namespaces.
                      minItems: 1
                      maxItems: 100
                      type: array
                      items:
                        type: string
                        minLength: 1
                        maxLength: 253
                    kinds:
                      description: Selects Kubernetes objects of these kinds.
                      minItems: 1
                      maxItems: 100
                      type: array
                      items:
                        type: string
                        minLength: 1
                        maxLength: 253
                    names:
                      description: Selects Kubernetes objects with these names.
                      minItems: 1
                      maxItems: 100
                      type: array
                      items:
                        type: string
                        minLength: 1
                        maxLength: 253
                    selector:
                      description: Selects Kubernetes objects with these labels, as `kubectl -l` does.
                      type: string
                      minLength: 1
                      maxLength: 4096
                    registryPrefix:
                      description: The API server's `--etcd-prefix`.
                      type: string
                      minLength: 1
                      maxLength: 1024
                    release:
                      description: Selects a Helm release. Exactly one namespace must be selected.
                      type: string
                      minLength: 1
                      maxLength: 253
                    to:
                      type: object
                      properties:
                        revision:
                          description: Selects this etcd revision.
                          type: integer
                          minimum: 1
                          maximum: 9007199254740991
                          format: int64
                        time:
                          description: Selects the newest revision that is known to have been written at or before this time.
                          type: string
                          format: date-time
                        beforeDelete:
                          description: Selects the revision just before the most recent deletion of this key.
                          type: string
                          minLength: 1
                          maxLength: 4096
                        beforeDeletePrefix:
                          description: Selects the revision just before the most recent deletion of keys with this prefix.
                          type: string
                          minLength: 1
                          maxLength: 4096
                        pin:
                          description: Selects a pinned revision, which is a revision that is protected from automatic deletion. Give the name of the pin, its id, or the last eight digits of the id. If the backups have diverged histories, give the name of the state that the error shows.
                          type: string
                          maxLength: 63
                          x-kubernetes-validations:
                            - rule: self.matches(r'^(([0-9]{13}-)?[0-9a-f]{8}|[^0-9 /][^ /]*)$')
                              message: write the name or the id of a pin (a backup that is protected from deletion), as shown in status.result.pin of an EtcdTask
                        timeline:
                          description: "The backup history (timeline) that contains the point in time. A new timeline begins, for example, after a restore. Default: the newest timeline."
                          type: integer
                          minimum: 1
                          maximum: 9007199254740991
                          format: int64
                      x-kubernetes-validations:
                        - rule: "((has(self.revision) ? 1 : 0) + (has(self.time) ? 1 : 0) + (has(self.beforeDelete) ? 1 : 0) + (has(self.beforeDeletePrefix) ? 1 : 0) + (has(self.pin) ? 1 : 0)) <= 1"
                          message: set only one of revision, time, beforeDelete, beforeDeletePrefix, pin
                        - rule: "!has(self.pin) || !has(self.timeline)"
                          message: pin and timeline cannot be combined, because a pin already belongs to one backup history; remove timeline
                      description: The point in time to roll back to.
                    generated:
                      description: Also includes objects that controllers recreate.
                      type: boolean
                    orphans:
                      description: Also restores objects whose owner no longer exists, and removes their ownerReferences.
                      type: boolean
                    cancelDeletion:
                      description: Cancels the pending deletion of PersistentVolumeClaims and PersistentVolumes.
                      type: boolean
                    accept:
                      description: "Writes despite these risks: `encryption-key=<name>`, `api-version` or `address`."
                      maxItems: 100
                      type: array
                      items:
                        type: string
                        maxLength: 4096
                        x-kubernetes-validations:
                          - rule: self.matches(r'^(encryption-key|api-version|address|encryption-key=.+)$')
                            message: write encryption-key, api-version, address or encryption-key=<name>
                    leasedKeys:
                      description: Whether keys that had a lease get a new lease (the default) or are skipped. A rollback detaches a key from another live lease only if `renew` is set explicitly.
                      type: string
                      enum:
                        - renew
                        - leave-out
                    leaseUnknownTtlSeconds:
                      description: The TTL to use for a lease whose original TTL is not in any backup.
                      type: integer
                      minimum: 1
                      maximum: 9000000000
                      format: int64
                    allowDelete:
                      description: Allows the deletions in these categories, which may destroy data.
                      type: array
                      items:
                        type: string
                        enum:
                          - claims
                          - volumes
                          - namespaces
                          - definitions
                          - encrypted
                    keep:
                      description: Keeps the objects in these categories, and any object whose deletion would also delete them.
                      type: array
                      items:
                        type: string
                        enum:
                          - claims
                          - volumes
                          - namespaces
                          - definitions
                          - encrypted
                    withoutPin:
                      description: Does not pin the current state first, so the rollback cannot be undone.
                      type: boolean
                    pinSeconds:
                      description: "How long the state before the rollback stays pinned. Default: 7 days."
                      type: integer
                      minimum: 1
                      maximum: 9000000000
                      format: int64
                    waitSeconds:
                      description: "The timeout of each wait for the backups to catch up or for finalizers to finish. Default: 120."
                      type: integer
                      minimum: 0
                      maximum: 86400
                      format: int64
                  required:
                    - to
                  x-kubernetes-validations:
                    - rule: "((has(self.keys) ? 1 : 0) + (has(self.prefix) ? 1 : 0) + (has(self.namespaces) ? 1 : 0) + (has(self.kinds) ? 1 : 0) + (has(self.names) ? 1 : 0) + (has(self.selector) ? 1 : 0)) > 0"
                      message: select keys, a prefix, namespaces, kinds or names
                    - rule: has(self.to.revision) || has(self.to.time) || has(self.to.beforeDelete) || has(self.to.beforeDeletePrefix) || has(self.to.pin)
                      message: set the field "to" to the point in time to roll back to
                restore:
                  description: Stops a StatefulSet, and replaces the data of all its members.
                  type: object
                  properties:
                    statefulSetName:
                      type: string
                      maxLength: 253
                      x-kubernetes-validations:
                        - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                          message: write a name of lower-case letters, digits, dashes and dots
                      description: The StatefulSet in this namespace whose data is replaced.
                    source:
                      description: "The repository to restore from. The task never writes to it. Default: the repository of the EtcdBackup."
                      type: object
                      properties:
                        repository:
                          type: string
                          minLength: 1
                          maxLength: 200
                          description: The name under which the backups are stored (the repository). If an EtcdBackup wrote the backups, the name is `<namespace>_<name>` of that EtcdBackup. If a daemon wrote the backups, the name is the `--cluster-name` of that daemon.
                        store:
                          description: "The EtcdStore that contains the repository. If the EtcdStore is in another namespace, the task can read only the backups that belong to the task's own namespace. Default: the EtcdStore `default` in the operator's namespace."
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
                        identity:
                          description: "The private age key for encrypted backups. Default: the key of the EtcdBackup in backupName."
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
                        - repository
                    etcd:
                      description: How the task connects to the restored etcd to check it. Used only if backupName is not set.
                      type: object
                      properties:
                        service:
                          description: "A Service that selects the pods of the restored etcd. Default: the task connects to the pods directly."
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
                          description: An etcd user that exists in the backup and has the role `root`.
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
                    to:
                      description: "The point in time to restore. Default: the latest state. If the EtcdBackup currently reports that etcd lost its data and started empty, the default is the state before that loss."
                      type: object
                      properties:
                        revision:
                          description: Selects this etcd revision.
                          type: integer
                          minimum: 1
                          maximum: 9007199254740991
                          format: int64
                        time:
                          description: Selects the newest revision that is known to have been written at or before this time.
                          type: string
                          format: date-time
                        beforeDelete:
                          description: Selects the revision just before the most recent deletion of this key.
                          type: string
                          minLength: 1
                          maxLength: 4096
                        beforeDeletePrefix:
                          description: Selects the revision just before the most recent deletion of keys with this prefix.
                          type: string
                          minLength: 1
                          maxLength: 4096
                        pin:
                          description: Selects a pinned revision, which is a revision that is protected from automatic deletion. Give the name of the pin, its id, or the last eight digits of the id. If the backups have diverged histories, give the name of the state that the error shows.
                          type: string
                          maxLength: 63
                          x-kubernetes-validations:
                            - rule: self.matches(r'^(([0-9]{13}-)?[0-9a-f]{8}|[^0-9 /][^ /]*)$')
                              message: write the name or the id of a pin (a backup that is protected from deletion), as shown in status.result.pin of an EtcdTask
                        timeline:
                          description: "The backup history (timeline) that contains the point in time. A new timeline begins, for example, after a restore. Default: the newest timeline."
                          type: integer
                          minimum: 1
                          maximum: 9007199254740991
                          format: int64
                      x-kubernetes-validations:
                        - rule: "((has(self.revision) ? 1 : 0) + (has(self.time) ? 1 : 0) + (has(self.beforeDelete) ? 1 : 0) + (has(self.beforeDeletePrefix) ? 1 : 0) + (has(self.pin) ? 1 : 0)) <= 1"
                          message: set only one of revision, time, beforeDelete, beforeDeletePrefix, pin
                        - rule: "!has(self.pin) || !has(self.timeline)"
                          message: pin and timeline cannot be combined, because a pin already belongs to one backup history; remove timeline
                    allowOlder:
                      description: "Accepts an older state instead of failing: the last known state before to.time if the state at that time is unknown, or the newest restorable state if later backups are missing or damaged."
                      type: boolean
                    allowOtherCluster:
                      description: Allows the restore even if the StatefulSet runs a different etcd cluster than the one that was backed up.
                      type: boolean
                    keepPassword:
                      description: Chooses the passwords of the etcd users that are named in the EtcdBackup or in restore.etcd. If true, these users keep the passwords from their Secrets. If false or unset, they get the passwords in the backup. If the field is unset, and a password in the backup differs from its Secret, status.plan.summary also shows a warning.
                      type: boolean
                    jobs:
                      description: The resources and scheduling of the Jobs that write to the volumes.
                      type: object
                      properties:
                        resources:
                          description: "The resources of each Job. Default: requests of 100m CPU and 128Mi, and limits of 2 CPUs and 1Gi."
                          type: object
                          properties:
                            requests:
                              description: "The resource requests of each Job, such as `cpu: 100m`."
                              type: object
                              additionalProperties:
                                x-kubernetes-int-or-string: true
                            limits:
                              description: "The resource limits of each Job, such as `memory: 1Gi`."
                              type: object
                              additionalProperties:
                                x-kubernetes-int-or-string: true
                        nodeSelector:
                          description: "The node selector of the Jobs' pods. Default: the same as for etcd's pods."
                          type: object
                          additionalProperties:
                            type: string
                        tolerations:
                          description: "The tolerations of the Jobs' pods. Default: the same as for etcd's pods."
                          maxItems: 100
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                        affinity:
                          description: "The affinity of the Jobs' pods. Default: the node affinity of etcd's pods."
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        priorityClassName:
                          description: "The priority class of the Jobs' pods. Default: the same as for etcd's pods."
                          type: string
                          maxLength: 253
                          x-kubernetes-validations:
                            - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                              message: write a name of lower-case letters, digits, dashes and dots
                        podLabels:
                          description: Additional labels for the Jobs' pods, such as labels that a network policy selects.
                          type: object
                          additionalProperties:
                            type: string
                        podAnnotations:
                          description: Annotations for the Jobs' pods, for example to disable sidecar injection.
                          type: object
                          additionalProperties:
                            type: string
                    replicas:
                      description: "The number of members. Default: the number of replicas of the StatefulSet. If the StatefulSet is scaled to 0, the default is the number of members in its `--initial-cluster`."
                      type: integer
                      minimum: 1
                      maximum: 9
                      format: int64
                    container:
                      description: "The container that runs etcd. Default: the only container, or the container named `etcd`."
                      type: string
                      maxLength: 63
                      x-kubernetes-validations:
                        - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')
                          message: write a name of lower-case letters, digits and dashes
                    dataDir:
                      description: "etcd's data directory in its container. Default: read from etcd's flags or environment variables."
                      type: string
                      maxLength: 1024
                      x-kubernetes-validations:
                        - rule: self.matches(r'^\/')
                          message: write an absolute path
                    memberName:
                      description: "The name of each member, where `{pod}` stands for the name of its pod. Default: read from etcd's flags or environment variables."
                      type: string
                      minLength: 1
                      maxLength: 253
                    peerUrl:
                      description: "The peer URL of each member, where `{pod}` stands for the name of its pod. Default: read from etcd's flags or environment variables."
                      type: string
                      maxLength: 1024
                      x-kubernetes-validations:
                        - rule: self.matches(r'^https?:\/\/[^\s,=]+$')
                          message: write one URL such as https://{pod}.etcd:2380
                  required:
                    - statefulSetName
                replaceMember:
                  description: Replaces one lost or damaged member. The new member copies its data from the other members, which keep serving requests.
                  type: object
                  properties:
                    podName:
                      type: string
                      maxLength: 253
                      x-kubernetes-validations:
                        - rule: self.matches(r'^[a-z0-9][-.a-z0-9]*-[0-9]+$')
                          message: write the name of a pod of a StatefulSet, such as etcd-1
                      description: The pod of the member, which belongs to a StatefulSet in this namespace.
                    jobs:
                      description: The resources and scheduling of the Jobs that write to the volumes.
                      type: object
                      properties:
                        resources:
                          description: "The resources of each Job. Default: requests of 100m CPU and 128Mi, and limits of 2 CPUs and 1Gi."
                          type: object
                          properties:
                            requests:
                              description: "The resource requests of each Job, such as `cpu: 100m`."
                              type: object
                              additionalProperties:
                                x-kubernetes-int-or-string: true
                            limits:
                              description: "The resource limits of each Job, such as `memory: 1Gi`."
                              type: object
                              additionalProperties:
                                x-kubernetes-int-or-string: true
                        nodeSelector:
                          description: "The node selector of the Jobs' pods. Default: the same as for etcd's pods."
                          type: object
                          additionalProperties:
                            type: string
                        tolerations:
                          description: "The tolerations of the Jobs' pods. Default: the same as for etcd's pods."
                          maxItems: 100
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                        affinity:
                          description: "The affinity of the Jobs' pods. Default: the node affinity of etcd's pods."
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        priorityClassName:
                          description: "The priority class of the Jobs' pods. Default: the same as for etcd's pods."
                          type: string
                          maxLength: 253
                          x-kubernetes-validations:
                            - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                              message: write a name of lower-case letters, digits, dashes and dots
                        podLabels:
                          description: Additional labels for the Jobs' pods, such as labels that a network policy selects.
                          type: object
                          additionalProperties:
                            type: string
                        podAnnotations:
                          description: Annotations for the Jobs' pods, for example to disable sidecar injection.
                          type: object
                          additionalProperties:
                            type: string
                    container:
                      description: "The container that runs etcd. Default: the only container, or the container named `etcd`."
                      type: string
                      maxLength: 63
                      x-kubernetes-validations:
                        - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')
                          message: write a name of lower-case letters, digits and dashes
                    dataDir:
                      description: "etcd's data directory in its container. Default: read from etcd's flags or environment variables."
                      type: string
                      maxLength: 1024
                      x-kubernetes-validations:
                        - rule: self.matches(r'^\/')
                          message: write an absolute path
                    memberName:
                      description: "The name of each member, where `{pod}` stands for the name of its pod. Default: read from etcd's flags or environment variables."
                      type: string
                      minLength: 1
                      maxLength: 253
                    peerUrl:
                      description: "The peer URL of each member, where `{pod}` stands for the name of its pod. Default: read from etcd's flags or environment variables."
                      type: string
                      maxLength: 1024
                      x-kubernetes-validations:
                        - rule: self.matches(r'^https?:\/\/[^\s,=]+$')
                          message: write one URL such as https://{pod}.etcd:2380
                  required:
                    - podName
                unpin:
                  description: Confirms that a reported data loss or deletion does not need to be undone. This clears the alarm, and releases the pin that protects the earlier state from automatic deletion.
                  type: object
                  properties:
                    pin:
                      type: string
                      maxLength: 63
                      x-kubernetes-validations:
                        - rule: self.matches(r'^(([0-9]{13}-)?[0-9a-f]{8}|[^0-9 /][^ /]*)$')
                          message: write the name or the id of a pin (a backup that is protected from deletion), as shown in status.result.pin of an EtcdTask
                      description: The pin to release, which ends the protection of a backup from automatic deletion. The status of the EtcdBackup shows the id of the pin.
                  required:
                    - pin
                removeOldData:
                  description: Deletes the old data that earlier restores have left on the volumes of a StatefulSet, in the folders before-restore-* and restore-*. The StatefulSet keeps running.
                  type: object
                  properties:
                    statefulSetName:
                      type: string
                      maxLength: 253
                      x-kubernetes-validations:
                        - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                          message: write a name of lower-case letters, digits, dashes and dots
                      description: The StatefulSet in this namespace whose volumes hold the old data.
                    folders:
                      description: "Removes only the folders with these names. Default: all folders that restores and member replacements have left behind."
                      minItems: 1
                      maxItems: 40
                      type: array
                      items:
                        type: string
                        maxLength: 63
                        x-kubernetes-validations:
                          - rule: self.matches(r'^(before-)?restore-[0-9a-f]{8}([.]part)?$')
                            message: write a name such as before-restore-0123abcd
                    replicas:
                      description: "The number of members. Default: the number of replicas of the StatefulSet. If the StatefulSet is scaled to 0, the default is the number of members in its `--initial-cluster`."
                      type: integer
                      minimum: 1
                      maximum: 9
                      format: int64
                    jobs:
                      description: The resources and scheduling of the Jobs that write to the volumes.
                      type: object
                      properties:
                        resources:
                          description: "The resources of each Job. Default: requests of 100m CPU and 128Mi, and limits of 2 CPUs and 1Gi."
                          type: object
                          properties:
                            requests:
                              description: "The resource requests of each Job, such as `cpu: 100m`."
                              type: object
                              additionalProperties:
                                x-kubernetes-int-or-string: true
                            limits:
                              description: "The resource limits of each Job, such as `memory: 1Gi`."
                              type: object
                              additionalProperties:
                                x-kubernetes-int-or-string: true
                        nodeSelector:
                          description: "The node selector of the Jobs' pods. Default: the same as for etcd's pods."
                          type: object
                          additionalProperties:
                            type: string
                        tolerations:
                          description: "The tolerations of the Jobs' pods. Default: the same as for etcd's pods."
                          maxItems: 100
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                        affinity:
                          description: "The affinity of the Jobs' pods. Default: the node affinity of etcd's pods."
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        priorityClassName:
                          description: "The priority class of the Jobs' pods. Default: the same as for etcd's pods."
                          type: string
                          maxLength: 253
                          x-kubernetes-validations:
                            - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                              message: write a name of lower-case letters, digits, dashes and dots
                        podLabels:
                          description: Additional labels for the Jobs' pods, such as labels that a network policy selects.
                          type: object
                          additionalProperties:
                            type: string
                        podAnnotations:
                          description: Annotations for the Jobs' pods, for example to disable sidecar injection.
                          type: object
                          additionalProperties:
                            type: string
                    container:
                      description: "The container that runs etcd. Default: the only container, or the container named `etcd`."
                      type: string
                      maxLength: 63
                      x-kubernetes-validations:
                        - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')
                          message: write a name of lower-case letters, digits and dashes
                    dataDir:
                      description: "etcd's data directory in its container. Default: read from etcd's flags or environment variables."
                      type: string
                      maxLength: 1024
                      x-kubernetes-validations:
                        - rule: self.matches(r'^\/')
                          message: write an absolute path
                    memberName:
                      description: "The name of each member, where `{pod}` stands for the name of its pod. Default: read from etcd's flags or environment variables."
                      type: string
                      minLength: 1
                      maxLength: 253
                    peerUrl:
                      description: "The peer URL of each member, where `{pod}` stands for the name of its pod. Default: read from etcd's flags or environment variables."
                      type: string
                      maxLength: 1024
                      x-kubernetes-validations:
                        - rule: self.matches(r'^https?:\/\/[^\s,=]+$')
                          message: write one URL such as https://{pod}.etcd:2380
                  required:
                    - statefulSetName
                activeDeadlineSeconds:
                  description: "The task fails this many seconds after its creation, even if it is still waiting for approval. A write that has already begun is completed. Default: no deadline."
                  type: integer
                  minimum: 1
                  maximum: 2147483647
                  format: int64
                ttlSecondsAfterFinished:
                  description: "The task is deleted this many seconds after it has finished. Any pins and backups that the task created are kept. Default: never."
                  type: integer
                  minimum: 0
                  maximum: 2147483647
                  format: int64
              x-kubernetes-validations:
                - rule: "((has(self.snapshot) ? 1 : 0) + (has(self.pin) ? 1 : 0) + (has(self.prove) ? 1 : 0) + (has(self.undelete) ? 1 : 0) + (has(self.rollback) ? 1 : 0) + (has(self.restore) ? 1 : 0) + (has(self.replaceMember) ? 1 : 0) + (has(self.unpin) ? 1 : 0) + (has(self.removeOldData) ? 1 : 0)) == 1"
                  message: "set exactly one of snapshot, pin, prove, undelete, rollback, restore, replaceMember, unpin, removeOldData; for a type that has no fields, write an empty object, as in snapshot: {}"
                - rule: has(self.backupName) || has(self.removeOldData) || (has(self.restore) && has(self.restore.source))
                  message: set backupName to an EtcdBackup; it is optional only for removeOldData and for a restore with a source
                - rule: "!has(self.backupName) || !has(self.restore) || !has(self.restore.etcd)"
                  message: omit restore.etcd, because the EtcdBackup in backupName defines how to connect to etcd
                - rule: self == oldSelf
                  message: a task cannot be changed; create another one
              description: The desired state.
            status:
              type: object
              properties:
                type:
                  description: The type of the task, as set in the spec.
                  type: string
                  enum:
                    - snapshot
                    - pin
                    - prove
                    - undelete
                    - rollback
                    - restore
                    - replaceMember
                    - unpin
                    - removeOldData
                phase:
                  description: The phase of the task.
                  type: string
                  enum:
                    - Pending
                    - AwaitingApproval
                    - Running
                    - Succeeded
                    - Failed
                message:
                  description: What the task is doing or waiting for, or how it ended.
                  type: string
                plan:
                  description: The changes that the task will make once it is approved.
                  type: object
                  properties:
                    id:
                      type: string
                      description: The id of this plan. To approve the plan, set the annotation etcd-ops.io/approve to this id.
                    summary:
                      type: string
                      description: A summary of what the task will do.
                    timeline:
                      description: The backup history (timeline) that contains the target revision.
                      type: integer
                      minimum: 1
                      maximum: 9007199254740991
                      format: int64
                    revision:
                      description: The revision whose data the task restores.
                      type: integer
                      minimum: 0
                      maximum: 9007199254740991
                      format: int64
                    source:
                      description: The backups that restore.source refers to. An approval of this plan is valid only for these backups.
                      type: object
                      properties:
                        store:
                          type: string
                          description: The location of the store that contains the repository.
                        repository:
                          type: string
                          description: The name of the repository.
                        clusterId:
                          type: string
                          description: The id of the etcd that the restored state was taken from.
                        newestRevision:
                          type: integer
                          minimum: 0
                          maximum: 9007199254740991
                          description: The newest revision in the repository when the plan was made.
                          format: int64
                        newestTime:
                          description: The time of the newest revision. Absent if unknown.
                          type: string
                          format: date-time
                      required:
                        - store
                        - repository
                        - clusterId
                        - newestRevision
                    changes:
                      description: The changes that the task will make. At most 50 keys are listed, and values are never shown.
                      type: array
                      items:
                        type: string
                    warnings:
                      description: Warnings to consider before approving the plan.
                      type: array
                      items:
                        type: string
                    pauseFirst:
                      description: The controllers that must be paused before the plan is approved.
                      type: array
                      items:
                        type: string
                    confirmation:
                      description: A token that identifies the planned changes. The operator sends it to the restorer service, which writes the changes.
                      type: string
                    target:
                      description: Whether the StatefulSet runs the etcd cluster that was backed up.
                      type: string
                      enum:
                        - SameCluster
                        - OtherCluster
                        - Unknown
                    statefulSetUid:
                      description: The uid of the StatefulSet for which the plan was made.
                      type: string
                    wasStopped:
                      description: Whether the StatefulSet was scaled to 0 before the task.
                      type: boolean
                    clusterToken:
                      description: The initial cluster token, from which the ids of the restored cluster are derived.
                      type: string
                    members:
                      description: The members that are restored or replaced.
                      type: array
                      items:
                        type: object
                        properties:
                          pod:
                            type: string
                            description: The pod that runs the member.
                          name:
                            type: string
                            description: The name of the member in etcd.
                          peerUrls:
                            type: array
                            items:
                              type: string
                            description: The peer URLs of the member.
                          data:
                            type: object
                            properties:
                              path:
                                type: string
                                description: The directory in etcd's container.
                              claim:
                                type: string
                                description: The PersistentVolumeClaim that contains the directory.
                              mountPath:
                                type: string
                                description: Where etcd's container mounts that claim.
                              subPath:
                                description: The folder of the volume that is mounted at mountPath.
                                type: string
                            required:
                              - path
                              - claim
                              - mountPath
                            description: The data directory of the member.
                          wal:
                            description: The WAL directory of the member, if it is separate from the data directory.
                            type: object
                            properties:
                              path:
                                type: string
                                description: The directory in etcd's container.
                              claim:
                                type: string
                                description: The PersistentVolumeClaim that contains the directory.
                              mountPath:
                                type: string
                                description: Where etcd's container mounts that claim.
                              subPath:
                                description: The folder of the volume that is mounted at mountPath.
                                type: string
                            required:
                              - path
                              - claim
                              - mountPath
                        required:
                          - pod
                          - name
                          - peerUrls
                          - data
                    keptPasswords:
                      description: The etcd users who keep the passwords from their Secrets.
                      type: array
                      items:
                        type: string
                    locksOut:
                      description: Whether the passwords in the restored state differ from the passwords in the Secrets.
                      type: boolean
                    findings:
                      description: The warnings about the restored data. Each kind of warning has a stable id.
                      type: array
                      items:
                        type: object
                        properties:
                          id:
                            type: string
                            description: The id of the warning, such as encryptionKeysMissing.
                          message:
                            type: string
                            description: The text of the warning, as it appears in plan.warnings.
                        required:
                          - id
                          - message
                    v2Keys:
                      description: The names of the first few keys in etcd's v2 store. A restore discards the v2 store. Empty if the names are unknown.
                      type: array
                      items:
                        type: string
                    steps:
                      description: The steps of a replacement, such as remove, add, start and promote.
                      type: array
                      items:
                        type: string
                    alsoRemoved:
                      description: Other lost members that are also removed from the cluster when this member is replaced.
                      type: array
                      items:
                        type: string
                    databaseBytes:
                      description: The expected size of the new database. Absent if unknown.
                      type: integer
                      minimum: 0
                      maximum: 9007199254740991
                      format: int64
                    volumes:
                      description: The free disk space that a restore or a replacement needs in addition to the old data.
                      type: array
                      items:
                        type: object
                        properties:
                          claim:
                            type: string
                            description: The PersistentVolumeClaim.
                          neededBytes:
                            description: The free disk space needed for the new data and etcd's WAL. Absent if unknown.
                            type: integer
                            minimum: 0
                            maximum: 9007199254740991
                            format: int64
                          capacityBytes:
                            description: The capacity that the PersistentVolumeClaim reports. Absent if unknown.
                            type: integer
                            minimum: 0
                            maximum: 9007199254740991
                            format: int64
                        required:
                          - claim
                    folders:
                      description: The old data that is removed.
                      type: array
                      items:
                        type: object
                        properties:
                          pod:
                            type: string
                            description: The pod whose volumes hold the folder.
                          name:
                            type: string
                            description: The name of the folder in the data directory and in the WAL directory.
                          bytes:
                            type: integer
                            minimum: 0
                            maximum: 9007199254740991
                            description: The disk space that the folder uses.
                            format: int64
                        required:
                          - pod
                          - name
                          - bytes
                  required:
                    - id
                    - summary
                step:
                  description: The current step of a restore or a member replacement. After an interruption, the task continues with this step.
                  type: string
                  enum:
                    - Probe
                    - Save
                    - Stop
                    - Fill
                    - Swap
                    - Start
                    - Check
                    - Undo
                    - Add
                stepStartedAt:
                  description: When the current step began.
                  type: string
                  format: date-time
                stoppedAt:
                  description: When the task began to stop members.
                  type: string
                  format: date-time
                failure:
                  description: The reason why a restore or a member replacement is being aborted.
                  type: string
                progress:
                  description: The progress of the current step.
                  type: string
                raisedRevision:
                  description: The revision with which the restored etcd starts, after the revision bump.
                  type: integer
                  minimum: 1
                  maximum: 9007199254740991
                  format: int64
                joining:
                  description: The new member that the task has added in place of the old member.
                  type: object
                  properties:
                    memberId:
                      type: string
                      description: The id of the member, in hexadecimal.
                    clusterId:
                      type: string
                      description: The id of the cluster that the member joins.
                  required:
                    - memberId
                    - clusterId
                result:
                  description: The result of the task.
                  type: object
                  properties:
                    timeline:
                      description: The backup history (timeline) that contains the revision.
                      type: integer
                      minimum: 1
                      maximum: 9007199254740991
                      format: int64
                    revision:
                      description: The revision that was backed up, pinned, verified or restored.
                      type: integer
                      minimum: 0
                      maximum: 9007199254740991
                      format: int64
                    pin:
                      description: The id of the pin that the task created. A pin protects a point in time from automatic deletion.
                      type: string
                    keys:
                      description: The number of keys that were written or deleted.
                      type: integer
                      minimum: 0
                      maximum: 9007199254740991
                      format: int64
                    freeBytes:
                      description: The free disk space on the fullest of the restored volumes, after etcd has started.
                      type: integer
                      minimum: 0
                      maximum: 9007199254740991
                      format: int64
                startedAt:
                  description: When the work began, after any approval.
                  type: string
                  format: date-time
                finishedAt:
                  description: When the task ended.
                  type: string
                  format: date-time
                conditions:
                  description: The conditions Planned, Complete and Failed.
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
