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
                  pattern: ^[A-Za-z0-9][A-Za-z0-9._-]+$
                  description: The bucket. It must exist.
                prefix:
                  description: The folder in the bucket that contains the repositories.
                  type: string
                  maxLength: 512
                  pattern: ^[A-Za-z0-9_=-][A-Za-z0-9._=-]*(\/[A-Za-z0-9_=-][A-Za-z0-9._=-]*)*\/?$
                endpoint:
                  description: "host:port or http(s)://host:port. Default: the provider's own."
                  type: string
                  maxLength: 1024
                  pattern: ^(https?:\/\/)?[^\s/@?#]+(\/[a-z0-9/]*)?$
                region:
                  description: The region of the bucket.
                  type: string
                  pattern: ^[A-Za-z0-9-]{1,64}$
                account:
                  description: "ABS: the storage account. Default: that of the credentials."
                  type: string
                  pattern: ^[a-z0-9]{3,24}$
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
                    kmsKeyId:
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
                      pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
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
                        pattern: ^age1[0-9a-z]+$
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
                    pattern: ^(\*|[a-z0-9]([-a-z0-9]*[a-z0-9])?)$
              required:
                - provider
                - bucket
                - credentials
              x-kubernetes-validations:
                - rule: "!has(self.forcePathStyle) || self.provider == 'S3'"
                  message: forcePathStyle is a setting of S3
                - rule: "!has(self.account) || self.provider == 'ABS'"
                  message: account is a setting of ABS
            status:
              type: object
              properties:
                observedGeneration:
                  type: integer
                  minimum: 0
                  maximum: 9007199254740991
                  format: int64
                conditions:
                  description: "Ready: the operator could list the store with its credentials."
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
