# Made by tools/docs/src/write-docs.ts from the schemas in services/operator/src/resources.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: etcdstores.etcd-ops.io
  labels:
    app.kubernetes.io/name: etcd-ops
spec:
  group: etcd-ops.io
  scope: Namespaced
  names:
    kind: EtcdStore
    plural: etcdstores
    singular: etcdstore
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
        - name: Provider
          type: string
          jsonPath: .spec.provider
        - name: Bucket
          type: string
          jsonPath: .spec.bucket
        - name: Observed
          type: date
          jsonPath: .status.observedAt
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
        - name: Message
          type: string
          jsonPath: .status.conditions[?(@.type=="Ready")].message
          priority: 1
      schema:
        openAPIV3Schema:
          description: A bucket for backups of etcd. Deleting this resource deletes no backup.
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
                provider:
                  type: string
                  enum:
                    - S3
                    - OSS
                    - ABS
                    - GCS
                  description: The kind of store.
                bucket:
                  type: string
                  maxLength: 255
                  x-kubernetes-validations:
                    - rule: self.matches(r'^[A-Za-z0-9][A-Za-z0-9._-]+$')
                      message: write only the name of the bucket; a folder belongs in prefix
                  description: The bucket. It must exist.
                prefix:
                  description: The folder in the bucket that contains the repositories.
                  type: string
                  maxLength: 512
                  x-kubernetes-validations:
                    - rule: self.matches(r'^[A-Za-z0-9_=-][A-Za-z0-9._=-]*(\/[A-Za-z0-9_=-][A-Za-z0-9._=-]*)*\/?$')
                      message: write folders such as etcd/prod, of letters, digits and . _ = -, and begin none with a dot or a slash
                endpoint:
                  description: "host:port or http(s)://host:port. Default: the provider's own."
                  type: string
                  maxLength: 1024
                  x-kubernetes-validations:
                    - rule: self.matches(r'^(https?:\/\/)?[^\s/@?#]+(\/[a-z0-9/]*)?$')
                      message: write host:port or http(s)://host:port, without credentials
                region:
                  description: The region of the bucket.
                  type: string
                  maxLength: 64
                  x-kubernetes-validations:
                    - rule: self.matches(r'^[A-Za-z0-9-]{1,64}$')
                      message: write a region such as eu-central-1
                account:
                  description: "ABS: the storage account. Default: that of the credentials."
                  type: string
                  maxLength: 24
                  x-kubernetes-validations:
                    - rule: self.matches(r'^[a-z0-9]{3,24}$')
                      message: write 3 to 24 lower-case letters and digits
                forcePathStyle:
                  description: "S3: name the bucket in the path and not in the host. Default: found out by a request."
                  type: boolean
                sse:
                  description: Asks the store to encrypt objects at rest, with its own keys or its key service.
                  type: object
                  properties:
                    mode:
                      type: string
                      enum:
                        - AES256
                        - KMS
                      description: "AES256: the store's own keys. KMS: its key service."
                    kmsKeyId:
                      description: "The key for KMS. Default: the provider's own."
                      type: string
                      minLength: 1
                      maxLength: 2048
                  required:
                    - mode
                credentials:
                  type: object
                  properties:
                    secretName:
                      type: string
                      maxLength: 253
                      x-kubernetes-validations:
                        - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                          message: write a name of lower-case letters, digits, dashes and dots
                      description: A Secret in the namespace of this resource.
                    podIdentity:
                      description: Use the cloud identity of the services' pods. Only for stores in the operator's namespace.
                      type: boolean
                      enum:
                        - true
                  x-kubernetes-validations:
                    - rule: "((has(self.secretName) ? 1 : 0) + (has(self.podIdentity) ? 1 : 0)) == 1"
                      message: name either secretName or podIdentity
                  description: How the services sign in to the store.
                encryption:
                  description: Encrypts all backups in this store before they leave the pods.
                  type: object
                  properties:
                    recipients:
                      minItems: 1
                      maxItems: 10
                      type: array
                      items:
                        type: string
                        maxLength: 4096
                        x-kubernetes-validations:
                          - rule: self.matches(r'^age1[0-9a-z]+$')
                            message: write a public age key, which begins with age1
                      description: Public age keys. Each of them can open every backup.
                  required:
                    - recipients
                allowedNamespaces:
                  description: Other namespaces whose backups may use this store; `*` allows all.
                  maxItems: 2000
                  type: array
                  items:
                    type: string
                    maxLength: 63
                    x-kubernetes-validations:
                      - rule: self.matches(r'^(\*|[a-z0-9]([-a-z0-9]*[a-z0-9])?)$')
                        message: write the name of a namespace, or * for all
              required:
                - provider
                - bucket
                - credentials
              x-kubernetes-validations:
                - rule: "!has(self.forcePathStyle) || self.provider == 'S3'"
                  message: forcePathStyle is a setting of S3
                - rule: "!has(self.account) || self.provider == 'ABS'"
                  message: account is a setting of ABS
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
                  description: When the store was last checked, which is done every five minutes.
                  type: string
                  format: date-time
                conditions:
                  description: "Ready: the operator could list the store with its credentials."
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
