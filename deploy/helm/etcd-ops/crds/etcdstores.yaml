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
          description: A bucket for etcd backups. Deleting this resource keeps the backups in the bucket.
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
                  description: The object storage provider.
                bucket:
                  type: string
                  maxLength: 255
                  x-kubernetes-validations:
                    - rule: self.matches(r'^[A-Za-z0-9][A-Za-z0-9._-]+$')
                      message: write only the name of the bucket; put a folder name into the field prefix
                  description: The bucket. It must exist.
                prefix:
                  description: The folder in the bucket under which the backups of all clusters are stored.
                  type: string
                  maxLength: 512
                  x-kubernetes-validations:
                    - rule: self.matches(r'^[A-Za-z0-9_=-][A-Za-z0-9._=-]*(\/[A-Za-z0-9_=-][A-Za-z0-9._=-]*)*\/?$')
                      message: write a path such as etcd/prod, using letters, digits and . _ = -; no folder may begin with a dot or a slash
                endpoint:
                  description: "The address of the store, as host:port or http(s)://host:port. Default: the provider's standard endpoint."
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
                  description: "The Azure storage account. Used only with the provider ABS. Default: the account in the credentials."
                  type: string
                  maxLength: 24
                  x-kubernetes-validations:
                    - rule: self.matches(r'^[a-z0-9]{3,24}$')
                      message: write 3 to 24 lower-case letters and digits
                forcePathStyle:
                  description: "For S3 only: puts the bucket name in the URL path instead of the host name. Default: detected automatically."
                  type: boolean
                sse:
                  description: Enables server-side encryption of the objects at rest, with keys that the store manages or with a KMS key.
                  type: object
                  properties:
                    mode:
                      type: string
                      enum:
                        - AES256
                        - KMS
                      description: AES256 uses keys that the store manages. KMS uses the provider's key management service.
                    kmsKeyId:
                      description: "The id of the KMS key. Default: the provider's default key."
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
                      description: Authenticates with the cloud identity of the etcd-ops pods. This is allowed only for an EtcdStore in the operator's namespace.
                      type: boolean
                      enum:
                        - true
                  x-kubernetes-validations:
                    - rule: "((has(self.secretName) ? 1 : 0) + (has(self.podIdentity) ? 1 : 0)) == 1"
                      message: set either secretName or podIdentity
                  description: How etcd-ops authenticates to the object store.
                encryption:
                  description: Encrypts all backups for this store in the etcd-ops pods, before they are uploaded.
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
                      description: The public age keys to which backups are encrypted. Each of the matching private keys can decrypt every backup by itself.
                  required:
                    - recipients
                encrypt:
                  description: Turns encryption off for EtcdBackups that have no public keys. Without this field, an encrypted repository stays encrypted with its recorded keys.
                  type: boolean
                  enum:
                    - false
                allowedNamespaces:
                  description: Other namespaces whose EtcdBackups may use this store. `*` allows all namespaces.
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
                  message: forcePathStyle is allowed only with the provider S3
                - rule: "!has(self.account) || self.provider == 'ABS'"
                  message: account is allowed only with the provider ABS
                - rule: "!has(self.encrypt) || !has(self.encryption)"
                  message: set either encryption or encrypt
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
                  description: When the store was last checked. The operator checks it every five minutes.
                  type: string
                  format: date-time
                conditions:
                  description: The condition Ready is true if the operator could list the bucket with the configured credentials.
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
