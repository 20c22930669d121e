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
          description: Something that is done once with an EtcdBackup. A task that writes to etcd waits for an approval.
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
                  description: The EtcdBackup in this namespace. With restore.source or removeOldData, it is that of the StatefulSet, and is left out if there is none.
                  type: string
                  maxLength: 253
                  x-kubernetes-validations:
                    - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                      message: write a name of lower-case letters, digits, dashes and dots
                snapshot:
                  description: Takes a full snapshot now.
                  type: object
                pin:
                  description: Keeps a moment, whatever the retention says.
                  type: object
                  properties:
                    name:
                      description: A word by which other tasks and commands name this moment.
                      type: string
                      minLength: 1
                      maxLength: 63
                    reason:
                      type: string
                      minLength: 1
                      maxLength: 500
                      description: For those who find the pin later.
                    at:
                      description: "Default: the present."
                      type: object
                      properties:
                        revision:
                          description: This revision of etcd.
                          type: integer
                          minimum: 1
                          maximum: 9007199254740991
                          format: int64
                        time:
                          description: The last revision that is certain to be no later.
                          type: string
                          format: date-time
                        beforeDelete:
                          description: The last revision before the newest deletion of this key.
                          type: string
                          minLength: 1
                          maxLength: 4096
                        beforeDeletePrefix:
                          description: The same for keys with this prefix.
                          type: string
                          minLength: 1
                          maxLength: 4096
                        pin:
                          description: The revision of this pin, by its name, its id or the last eight digits of that.
                          type: string
                          maxLength: 63
                          x-kubernetes-validations:
                            - rule: self.matches(r'^(([0-9]{13}-)?[0-9a-f]{8}|[^0-9 /][^ /]*)$')
                              message: write the name or the id of a pin, as in status.result.pin of a task
                        timeline:
                          description: "The timeline of the moment. Default: the newest one."
                          type: integer
                          minimum: 1
                          maximum: 9007199254740991
                          format: int64
                      x-kubernetes-validations:
                        - rule: "((has(self.revision) ? 1 : 0) + (has(self.time) ? 1 : 0) + (has(self.beforeDelete) ? 1 : 0) + (has(self.beforeDeletePrefix) ? 1 : 0) + (has(self.pin) ? 1 : 0)) <= 1"
                          message: name only one of revision, time, beforeDelete, beforeDeletePrefix, pin
                        - rule: "!has(self.pin) || !has(self.timeline)"
                          message: a pin has its own timeline; leave timeline out
                    until:
                      description: "When the pin expires. Default: never."
                      type: string
                      format: date-time
                  required:
                    - reason
                prove:
                  description: Rebuilds what a restore would build, and compares it with the hashes of etcd.
                  type: object
                  properties:
                    all:
                      description: Proves all backups, and not only the newest chains.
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
                      description: Undoes the deletion or accident with this id, or several whose ids are separated by commas. A selection narrows them.
                      type: string
                      minLength: 1
                      maxLength: 4096
                    since:
                      description: Undoes all deletions from this time on, except routine ones.
                      type: string
                      format: date-time
                    from:
                      description: "Default: just before the newest deletion of what is selected."
                      type: object
                      properties:
                        revision:
                          description: This revision of etcd.
                          type: integer
                          minimum: 1
                          maximum: 9007199254740991
                          format: int64
                        time:
                          description: The last revision that is certain to be no later.
                          type: string
                          format: date-time
                        beforeDelete:
                          description: The last revision before the newest deletion of this key.
                          type: string
                          minLength: 1
                          maxLength: 4096
                        beforeDeletePrefix:
                          description: The same for keys with this prefix.
                          type: string
                          minLength: 1
                          maxLength: 4096
                        pin:
                          description: The revision of this pin, by its name, its id or the last eight digits of that.
                          type: string
                          maxLength: 63
                          x-kubernetes-validations:
                            - rule: self.matches(r'^(([0-9]{13}-)?[0-9a-f]{8}|[^0-9 /][^ /]*)$')
                              message: write the name or the id of a pin, as in status.result.pin of a task
                        timeline:
                          description: "The timeline of the moment. Default: the newest one."
                          type: integer
                          minimum: 1
                          maximum: 9007199254740991
                          format: int64
                      x-kubernetes-validations:
                        - rule: "((has(self.revision) ? 1 : 0) + (has(self.time) ? 1 : 0) + (has(self.beforeDelete) ? 1 : 0) + (has(self.beforeDeletePrefix) ? 1 : 0) + (has(self.pin) ? 1 : 0)) <= 1"
                          message: name only one of revision, time, beforeDelete, beforeDeletePrefix, pin
                        - rule: "!has(self.pin) || !has(self.timeline)"
                          message: a pin has its own timeline; leave timeline out
                    toPrefix:
                      description: Restores below this prefix, which replaces the selected one or is put before each key.
                      type: string
                      minLength: 1
                      maxLength: 262144
                    toNamespace:
                      description: Restores the objects of one namespace into this one, as new objects.
                      type: string
                      minLength: 1
                      maxLength: 63
                    overwrite:
                      description: Also reverts keys that exist with another value.
                      type: boolean
                    generated:
                      description: Includes what controllers recreate.
                      type: boolean
                    orphans:
                      description: Writes objects whose owner is gone without their ownerReferences.
                      type: boolean
                    cancelDeletion:
                      description: Takes claims and volumes out of a deletion that is only pending.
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
                      description: Keys that had a lease get a new one, which is the default, or are left out. Only an explicit `renew` lets a rollback take a key from another live lease.
                      type: string
                      enum:
                        - renew
                        - leave-out
                    leaseUnknownTtlSeconds:
                      description: The TTL of a lease whose own TTL is in no backup.
                      type: integer
                      minimum: 1
                      maximum: 9000000000
                      format: int64
                  x-kubernetes-validations:
                    - rule: "((has(self.keys) ? 1 : 0) + (has(self.prefix) ? 1 : 0) + (has(self.namespaces) ? 1 : 0) + (has(self.kinds) ? 1 : 0) + (has(self.names) ? 1 : 0) + (has(self.selector) ? 1 : 0) + (has(self.deletion) ? 1 : 0) + (has(self.since) ? 1 : 0)) > 0"
                      message: select keys, a prefix, namespaces, kinds or names, or name a deletion
                rollback:
                  description: Makes a part of the running etcd equal to a past moment.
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
                      description: Selects a Helm release of the one namespace.
                      type: string
                      minLength: 1
                      maxLength: 253
                    to:
                      type: object
                      properties:
                        revision:
                          description: This revision of etcd.
                          type: integer
                          minimum: 1
                          maximum: 9007199254740991
                          format: int64
                        time:
                          description: The last revision that is certain to be no later.
                          type: string
                          format: date-time
                        beforeDelete:
                          description: The last revision before the newest deletion of this key.
                          type: string
                          minLength: 1
                          maxLength: 4096
                        beforeDeletePrefix:
                          description: The same for keys with this prefix.
                          type: string
                          minLength: 1
                          maxLength: 4096
                        pin:
                          description: The revision of this pin, by its name, its id or the last eight digits of that.
                          type: string
                          maxLength: 63
                          x-kubernetes-validations:
                            - rule: self.matches(r'^(([0-9]{13}-)?[0-9a-f]{8}|[^0-9 /][^ /]*)$')
                              message: write the name or the id of a pin, as in status.result.pin of a task
                        timeline:
                          description: "The timeline of the moment. Default: the newest one."
                          type: integer
                          minimum: 1
                          maximum: 9007199254740991
                          format: int64
                      x-kubernetes-validations:
                        - rule: "((has(self.revision) ? 1 : 0) + (has(self.time) ? 1 : 0) + (has(self.beforeDelete) ? 1 : 0) + (has(self.beforeDeletePrefix) ? 1 : 0) + (has(self.pin) ? 1 : 0)) <= 1"
                          message: name only one of revision, time, beforeDelete, beforeDeletePrefix, pin
                        - rule: "!has(self.pin) || !has(self.timeline)"
                          message: a pin has its own timeline; leave timeline out
                      description: The moment to go back to.
                    generated:
                      description: Includes what controllers recreate.
                      type: boolean
                    orphans:
                      description: Writes objects whose owner is gone without their ownerReferences.
                      type: boolean
                    cancelDeletion:
                      description: Takes claims and volumes out of a deletion that is only pending.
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
                      description: Keys that had a lease get a new one, which is the default, or are left out. Only an explicit `renew` lets a rollback take a key from another live lease.
                      type: string
                      enum:
                        - renew
                        - leave-out
                    leaseUnknownTtlSeconds:
                      description: The TTL of a lease whose own TTL is in no backup.
                      type: integer
                      minimum: 1
                      maximum: 9000000000
                      format: int64
                    allowDelete:
                      description: Allows deletions that may take data with them.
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
                      description: Does not delete these, nor what they would go with.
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
                      description: Writes without pinning the present, so it cannot be undone.
                      type: boolean
                    pinSeconds:
                      description: "How long the present stays pinned. Default: 7 days."
                      type: integer
                      minimum: 1
                      maximum: 9000000000
                      format: int64
                    waitSeconds:
                      description: "The limit of each wait, for the backups and for finalizers. Default: 120."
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
                      message: name the moment in to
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
                      description: "The repository to restore from, which is only read. Default: that of the EtcdBackup."
                      type: object
                      properties:
                        repository:
                          type: string
                          minLength: 1
                          maxLength: 200
                          description: "Its name: `<namespace>_<name>` of the EtcdBackup that wrote it, or the `--cluster-name` of a daemon."
                        store:
                          description: "The EtcdStore that holds it. One of another namespace opens only the repositories of this namespace. Default: the one named `default` in the operator's namespace."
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
                          description: "The private age key of encrypted backups. Default: that of the EtcdBackup in backupName."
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
                      description: How a task without backupName reaches the restored etcd to check it.
                      type: object
                      properties:
                        service:
                          description: "A Service that selects its pods. Default: the pods themselves."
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
                          description: A user of the restored state with the role `root`.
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
                    to:
                      description: "Default: the newest state, or the lost one while the EtcdBackup reports that etcd started without its data."
                      type: object
                      properties:
                        revision:
                          description: This revision of etcd.
                          type: integer
                          minimum: 1
                          maximum: 9007199254740991
                          format: int64
                        time:
                          description: The last revision that is certain to be no later.
                          type: string
                          format: date-time
                        beforeDelete:
                          description: The last revision before the newest deletion of this key.
                          type: string
                          minLength: 1
                          maxLength: 4096
                        beforeDeletePrefix:
                          description: The same for keys with this prefix.
                          type: string
                          minLength: 1
                          maxLength: 4096
                        pin:
                          description: The revision of this pin, by its name, its id or the last eight digits of that.
                          type: string
                          maxLength: 63
                          x-kubernetes-validations:
                            - rule: self.matches(r'^(([0-9]{13}-)?[0-9a-f]{8}|[^0-9 /][^ /]*)$')
                              message: write the name or the id of a pin, as in status.result.pin of a task
                        timeline:
                          description: "The timeline of the moment. Default: the newest one."
                          type: integer
                          minimum: 1
                          maximum: 9007199254740991
                          format: int64
                      x-kubernetes-validations:
                        - rule: "((has(self.revision) ? 1 : 0) + (has(self.time) ? 1 : 0) + (has(self.beforeDelete) ? 1 : 0) + (has(self.beforeDeletePrefix) ? 1 : 0) + (has(self.pin) ? 1 : 0)) <= 1"
                          message: name only one of revision, time, beforeDelete, beforeDeletePrefix, pin
                        - rule: "!has(self.pin) || !has(self.timeline)"
                          message: a pin has its own timeline; leave timeline out
                    allowOtherCluster:
                      description: Replaces the data of the StatefulSet although it is not the etcd that the backup is taken from.
                      type: boolean
                    keepPassword:
                      description: "true: the users that the EtcdBackup or restore.etcd names keep the passwords of its Secrets. false: they get those of the restored state. Default: the same, and the summary of the plan warns if they differ."
                      type: boolean
                    jobs:
                      description: The resources and the placement of the Jobs that write the volumes.
                      type: object
                      properties:
                        resources:
                          description: Replaces the default, which requests 100m of CPU and 128Mi, and is limited to 2 CPUs and 1Gi.
                          type: object
                          properties:
                            requests:
                              description: "What each Job reserves, such as `cpu: 100m`."
                              type: object
                              additionalProperties:
                                x-kubernetes-int-or-string: true
                            limits:
                              description: "What each Job may use, such as `memory: 1Gi`."
                              type: object
                              additionalProperties:
                                x-kubernetes-int-or-string: true
                        nodeSelector:
                          description: "As in a pod. Default: that of etcd's pods."
                          type: object
                          additionalProperties:
                            type: string
                        tolerations:
                          description: "As in a pod. Default: those of etcd's pods."
                          maxItems: 100
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                        affinity:
                          description: "As in a pod. Default: the node affinity of etcd's pods."
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        priorityClassName:
                          description: "As in a pod. Default: that of etcd's pods."
                          type: string
                          maxLength: 253
                          x-kubernetes-validations:
                            - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                              message: write a name of lower-case letters, digits, dashes and dots
                        podLabels:
                          description: Further labels, such as those that a network policy selects.
                          type: object
                          additionalProperties:
                            type: string
                        podAnnotations:
                          description: Annotations, such as one that keeps a sidecar out.
                          type: object
                          additionalProperties:
                            type: string
                    replicas:
                      description: "The number of members. Default: the replicas of the StatefulSet, or at 0 its `--initial-cluster`."
                      type: integer
                      minimum: 1
                      maximum: 9
                      format: int64
                    container:
                      description: "Default: the only container, or the one named `etcd`."
                      type: string
                      maxLength: 63
                      x-kubernetes-validations:
                        - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')
                          message: write a name of lower-case letters, digits and dashes
                    dataDir:
                      description: "etcd's data directory in its container. Default: from its flags or variables."
                      type: string
                      maxLength: 1024
                      x-kubernetes-validations:
                        - rule: self.matches(r'^\/')
                          message: write an absolute path
                    memberName:
                      description: "The name of a member; `{pod}` is that of its pod. Default: from its flags or variables."
                      type: string
                      minLength: 1
                      maxLength: 253
                    peerUrl:
                      description: "Where the other members reach a member, with `{pod}`. Default: from its flags or variables."
                      type: string
                      maxLength: 1024
                      x-kubernetes-validations:
                        - rule: self.matches(r'^https?:\/\/[^\s,=]+$')
                          message: write one URL such as https://{pod}.etcd:2380
                  required:
                    - statefulSetName
                replaceMember:
                  description: Lets one lost or damaged member join again with the data of the others, which keep serving.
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
                      description: The resources and the placement of the Jobs that write the volumes.
                      type: object
                      properties:
                        resources:
                          description: Replaces the default, which requests 100m of CPU and 128Mi, and is limited to 2 CPUs and 1Gi.
                          type: object
                          properties:
                            requests:
                              description: "What each Job reserves, such as `cpu: 100m`."
                              type: object
                              additionalProperties:
                                x-kubernetes-int-or-string: true
                            limits:
                              description: "What each Job may use, such as `memory: 1Gi`."
                              type: object
                              additionalProperties:
                                x-kubernetes-int-or-string: true
                        nodeSelector:
                          description: "As in a pod. Default: that of etcd's pods."
                          type: object
                          additionalProperties:
                            type: string
                        tolerations:
                          description: "As in a pod. Default: those of etcd's pods."
                          maxItems: 100
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                        affinity:
                          description: "As in a pod. Default: the node affinity of etcd's pods."
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        priorityClassName:
                          description: "As in a pod. Default: that of etcd's pods."
                          type: string
                          maxLength: 253
                          x-kubernetes-validations:
                            - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                              message: write a name of lower-case letters, digits, dashes and dots
                        podLabels:
                          description: Further labels, such as those that a network policy selects.
                          type: object
                          additionalProperties:
                            type: string
                        podAnnotations:
                          description: Annotations, such as one that keeps a sidecar out.
                          type: object
                          additionalProperties:
                            type: string
                    container:
                      description: "Default: the only container, or the one named `etcd`."
                      type: string
                      maxLength: 63
                      x-kubernetes-validations:
                        - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')
                          message: write a name of lower-case letters, digits and dashes
                    dataDir:
                      description: "etcd's data directory in its container. Default: from its flags or variables."
                      type: string
                      maxLength: 1024
                      x-kubernetes-validations:
                        - rule: self.matches(r'^\/')
                          message: write an absolute path
                    memberName:
                      description: "The name of a member; `{pod}` is that of its pod. Default: from its flags or variables."
                      type: string
                      minLength: 1
                      maxLength: 253
                    peerUrl:
                      description: "Where the other members reach a member, with `{pod}`. Default: from its flags or variables."
                      type: string
                      maxLength: 1024
                      x-kubernetes-validations:
                        - rule: self.matches(r'^https?:\/\/[^\s,=]+$')
                          message: write one URL such as https://{pod}.etcd:2380
                  required:
                    - podName
                unpin:
                  description: "Accepts a loss or a deletion: releases the pin of the state before it, which ends its alarm."
                  type: object
                  properties:
                    pin:
                      type: string
                      maxLength: 63
                      x-kubernetes-validations:
                        - rule: self.matches(r'^(([0-9]{13}-)?[0-9a-f]{8}|[^0-9 /][^ /]*)$')
                          message: write the name or the id of a pin, as in status.result.pin of a task
                      description: The pin that the status of the EtcdBackup names.
                  required:
                    - pin
                removeOldData:
                  description: Deletes the folders before-restore-* and restore-* from the volumes of a StatefulSet, which keeps running.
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
                      description: "Only the folders with these names. Default: all that restores and replacements have left."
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
                      description: "The number of members. Default: the replicas of the StatefulSet, or at 0 its `--initial-cluster`."
                      type: integer
                      minimum: 1
                      maximum: 9
                      format: int64
                    jobs:
                      description: The resources and the placement of the Jobs that write the volumes.
                      type: object
                      properties:
                        resources:
                          description: Replaces the default, which requests 100m of CPU and 128Mi, and is limited to 2 CPUs and 1Gi.
                          type: object
                          properties:
                            requests:
                              description: "What each Job reserves, such as `cpu: 100m`."
                              type: object
                              additionalProperties:
                                x-kubernetes-int-or-string: true
                            limits:
                              description: "What each Job may use, such as `memory: 1Gi`."
                              type: object
                              additionalProperties:
                                x-kubernetes-int-or-string: true
                        nodeSelector:
                          description: "As in a pod. Default: that of etcd's pods."
                          type: object
                          additionalProperties:
                            type: string
                        tolerations:
                          description: "As in a pod. Default: those of etcd's pods."
                          maxItems: 100
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                        affinity:
                          description: "As in a pod. Default: the node affinity of etcd's pods."
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        priorityClassName:
                          description: "As in a pod. Default: that of etcd's pods."
                          type: string
                          maxLength: 253
                          x-kubernetes-validations:
                            - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                              message: write a name of lower-case letters, digits, dashes and dots
                        podLabels:
                          description: Further labels, such as those that a network policy selects.
                          type: object
                          additionalProperties:
                            type: string
                        podAnnotations:
                          description: Annotations, such as one that keeps a sidecar out.
                          type: object
                          additionalProperties:
                            type: string
                    container:
                      description: "Default: the only container, or the one named `etcd`."
                      type: string
                      maxLength: 63
                      x-kubernetes-validations:
                        - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')
                          message: write a name of lower-case letters, digits and dashes
                    dataDir:
                      description: "etcd's data directory in its container. Default: from its flags or variables."
                      type: string
                      maxLength: 1024
                      x-kubernetes-validations:
                        - rule: self.matches(r'^\/')
                          message: write an absolute path
                    memberName:
                      description: "The name of a member; `{pod}` is that of its pod. Default: from its flags or variables."
                      type: string
                      minLength: 1
                      maxLength: 253
                    peerUrl:
                      description: "Where the other members reach a member, with `{pod}`. Default: from its flags or variables."
                      type: string
                      maxLength: 1024
                      x-kubernetes-validations:
                        - rule: self.matches(r'^https?:\/\/[^\s,=]+$')
                          message: write one URL such as https://{pod}.etcd:2380
                  required:
                    - statefulSetName
                activeDeadlineSeconds:
                  description: "The task fails this long after its creation, also while it waits for an approval. A write that has begun is completed. Default: never."
                  type: integer
                  minimum: 1
                  maximum: 2147483647
                  format: int64
                ttlSecondsAfterFinished:
                  description: "The task is deleted this long after its end. Its pins and backups stay. Default: never."
                  type: integer
                  minimum: 0
                  maximum: 2147483647
                  format: int64
              x-kubernetes-validations:
                - rule: "((has(self.snapshot) ? 1 : 0) + (has(self.pin) ? 1 : 0) + (has(self.prove) ? 1 : 0) + (has(self.undelete) ? 1 : 0) + (has(self.rollback) ? 1 : 0) + (has(self.restore) ? 1 : 0) + (has(self.replaceMember) ? 1 : 0) + (has(self.unpin) ? 1 : 0) + (has(self.removeOldData) ? 1 : 0)) == 1"
                  message: "name exactly one of snapshot, pin, prove, undelete, rollback, restore, replaceMember, unpin, removeOldData; one without fields is written as snapshot: {}"
                - rule: has(self.backupName) || has(self.removeOldData) || (has(self.restore) && has(self.restore.source))
                  message: name the EtcdBackup in backupName; only removeOldData and a restore with a source need none
                - rule: "!has(self.backupName) || !has(self.restore) || !has(self.restore.etcd)"
                  message: the EtcdBackup in backupName says how etcd is reached; leave restore.etcd out
                - rule: self == oldSelf
                  message: a task cannot be changed; create another one
              description: What is asked for.
            status:
              type: object
              properties:
                type:
                  description: Which kind of task the spec names.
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
                  description: How far the task is.
                  type: string
                  enum:
                    - Pending
                    - AwaitingApproval
                    - Running
                    - Succeeded
                    - Failed
                message:
                  description: What it does or waits for, or how it ended.
                  type: string
                plan:
                  description: What a task that writes will do when it is approved.
                  type: object
                  properties:
                    id:
                      type: string
                      description: The value of the annotation etcd-ops.io/approve that approves this plan.
                    summary:
                      type: string
                      description: The plan in a few sentences.
                    timeline:
                      description: The timeline of the moment.
                      type: integer
                      minimum: 1
                      maximum: 9007199254740991
                      format: int64
                    revision:
                      description: The revision that the task goes back to.
                      type: integer
                      minimum: 0
                      maximum: 9007199254740991
                      format: int64
                    source:
                      description: The repository of restore.source. The approval holds only for it.
                      type: object
                      properties:
                        store:
                          type: string
                          description: The place that holds it.
                        repository:
                          type: string
                          description: Its name.
                        clusterId:
                          type: string
                          description: The id of the etcd that the restored state was taken from.
                        newestRevision:
                          type: integer
                          minimum: 0
                          maximum: 9007199254740991
                          description: The revision at which its backups ended when the plan was made.
                          format: int64
                        newestTime:
                          description: "The time of that revision. Absent: unknown."
                          type: string
                          format: date-time
                      required:
                        - store
                        - repository
                        - clusterId
                        - newestRevision
                    changes:
                      description: What will be done; of keys, the first 50. Never a value.
                      type: array
                      items:
                        type: string
                    warnings:
                      description: What to consider before the approval.
                      type: array
                      items:
                        type: string
                    pauseFirst:
                      description: What must be paused before the approval.
                      type: array
                      items:
                        type: string
                    confirmation:
                      description: Identifies the plan for the restorer.
                      type: string
                    target:
                      description: Whether the StatefulSet is the etcd that the backup is taken from.
                      type: string
                      enum:
                        - SameCluster
                        - OtherCluster
                        - Unknown
                    statefulSetUid:
                      description: Identifies the StatefulSet that was planned for.
                      type: string
                    wasStopped:
                      description: Whether it was scaled to 0 before the task.
                      type: boolean
                    clusterToken:
                      description: The token from which the ids of the restored cluster are made.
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
                            description: Where the other members reach it.
                          data:
                            type: object
                            properties:
                              path:
                                type: string
                                description: The directory in etcd's container.
                              claim:
                                type: string
                                description: The PersistentVolumeClaim that holds it.
                              mountPath:
                                type: string
                                description: Where etcd's container mounts that claim.
                              subPath:
                                description: The folder of the volume that is mounted there.
                                type: string
                            required:
                              - path
                              - claim
                              - mountPath
                            description: Its data directory.
                          wal:
                            description: The directory of its log, if that is apart.
                            type: object
                            properties:
                              path:
                                type: string
                                description: The directory in etcd's container.
                              claim:
                                type: string
                                description: The PersistentVolumeClaim that holds it.
                              mountPath:
                                type: string
                                description: Where etcd's container mounts that claim.
                              subPath:
                                description: The folder of the volume that is mounted there.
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
                      description: The users who keep the passwords of the Secrets.
                      type: array
                      items:
                        type: string
                    locksOut:
                      description: Whether the restored state has other passwords than the Secrets.
                      type: boolean
                    findings:
                      description: The warnings about the restored state, with ids that never change.
                      type: array
                      items:
                        type: object
                        properties:
                          id:
                            type: string
                            description: Such as encryptionKeysMissing.
                          message:
                            type: string
                            description: Its entry in warnings.
                        required:
                          - id
                          - message
                    v2Keys:
                      description: The first names of the v2 API, which a restore drops. Empty if they are unknown.
                      type: array
                      items:
                        type: string
                    steps:
                      description: The steps of a replacement, such as remove, add, start and promote.
                      type: array
                      items:
                        type: string
                    alsoRemoved:
                      description: Other lost members that a replacement removes.
                      type: array
                      items:
                        type: string
                    databaseBytes:
                      description: "The expected size of the new database. Absent: unknown."
                      type: integer
                      minimum: 0
                      maximum: 9007199254740991
                      format: int64
                    volumes:
                      description: The room that a restore or a replacement needs beside the old data.
                      type: array
                      items:
                        type: object
                        properties:
                          claim:
                            type: string
                            description: The PersistentVolumeClaim.
                          neededBytes:
                            description: "The free space for the new data and etcd's log. Absent: unknown."
                            type: integer
                            minimum: 0
                            maximum: 9007199254740991
                            format: int64
                          capacityBytes:
                            description: "The size that the claim reports. Absent: unknown."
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
                            description: Its name in the data directory, and in that of the log.
                          bytes:
                            type: integer
                            minimum: 0
                            maximum: 9007199254740991
                            description: The space that it takes.
                            format: int64
                        required:
                          - pod
                          - name
                          - bytes
                  required:
                    - id
                    - summary
                step:
                  description: The step of a restore or a replacement. It continues here after an interruption.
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
                  description: When that step began.
                  type: string
                  format: date-time
                failure:
                  description: Why a restore or a replacement is being given up.
                  type: string
                progress:
                  description: How much of the present step is done.
                  type: string
                raisedRevision:
                  description: The revision with which the restored etcd starts.
                  type: integer
                  minimum: 1
                  maximum: 9007199254740991
                  format: int64
                joining:
                  description: The member that a replacement has added.
                  type: object
                  properties:
                    memberId:
                      type: string
                      description: Its id, in hexadecimal.
                    clusterId:
                      type: string
                      description: The id of its cluster.
                  required:
                    - memberId
                    - clusterId
                result:
                  description: What the task has made.
                  type: object
                  properties:
                    timeline:
                      description: The timeline of that revision.
                      type: integer
                      minimum: 1
                      maximum: 9007199254740991
                      format: int64
                    revision:
                      description: The revision that was stored, pinned, proven or restored.
                      type: integer
                      minimum: 0
                      maximum: 9007199254740991
                      format: int64
                    pin:
                      description: The id of the pin that the task made.
                      type: string
                    keys:
                      description: The number of keys that were written or deleted.
                      type: integer
                      minimum: 0
                      maximum: 9007199254740991
                      format: int64
                    freeBytes:
                      description: What the fullest restored volume has left once etcd has started.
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
                  description: Planned, Complete and Failed.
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
