---
apiVersion: "apiextensions.k8s.io/v1"
kind: "CustomResourceDefinition"
metadata:
  name: "ensemblebackups.quorate.dev"
spec:
  group: "quorate.dev"
  names:
    kind: "EnsembleBackup"
    plural: "ensemblebackups"
    shortNames:
    - "ensb"
    singular: "ensemblebackup"
  scope: "Namespaced"
  versions:
  - additionalPrinterColumns:
    - jsonPath: ".spec.ensemble"
      name: "Ensemble"
      type: "string"
    - jsonPath: ".status.phase"
      name: "Phase"
      type: "string"
    - jsonPath: ".status.znodes"
      name: "Znodes"
      type: "integer"
    - jsonPath: ".status.file"
      name: "File"
      type: "string"
    - jsonPath: ".metadata.creationTimestamp"
      name: "Age"
      type: "date"
    name: "v1alpha1"
    schema:
      openAPIV3Schema:
        description: "One backup of an Ensemble. Deleting this object leaves the backup's\
          \ file."
        properties:
          spec:
            description: "The backup to take. A change has no effect once its Job\
              \ has started."
            properties:
              at:
                description: "Backs up the tree as it was at this RFC 3339 time or\
                  \ hexadecimal zxid. The members must still have their log from then.\
                  \ If omitted, the current tree."
                pattern: "^(0x[0-9a-fA-F]{1,16}|[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9:.]+(Z|[-+][0-9:]+))$"
                type: "string"
              destination:
                description: "Where the backup is written. If omitted, spec.backup.destination\
                  \ of the Ensemble."
                properties:
                  encryptionSecretName:
                    description: "A Secret whose key backup.key encrypts the backups.\
                      \ It needs at least 32 characters. Keep a copy outside the cluster,\
                      \ because no backup can be read without it."
                    type: "string"
                  pvc:
                    description: "A folder on a PVC, which is lost with its namespace."
                    properties:
                      claimName:
                        description: "The name of the PVC. The operator neither creates\
                          \ nor deletes it."
                        type: "string"
                      path:
                        description: "The folder on the volume. If omitted, its root."
                        pattern: "^/?([-_A-Za-z0-9][-._A-Za-z0-9]*/?)*$"
                        type: "string"
                    required:
                    - "claimName"
                    type: "object"
                  s3:
                    description: "A folder in an S3-compatible bucket."
                    properties:
                      bucket:
                        description: "The name of the bucket."
                        pattern: "^[A-Za-z0-9][-A-Za-z0-9._]*$"
                        type: "string"
                      caSecretName:
                        description: "A Secret whose key ca.crt holds the CA of the\
                          \ S3 server."
                        type: "string"
                      credentialsSecretName:
                        description: "A Secret with the keys AWS_ACCESS_KEY_ID and\
                          \ AWS_SECRET_ACCESS_KEY. If omitted, the Job uses the AWS\
                          \ SDK's default credential chain, such as its ServiceAccount's\
                          \ web identity."
                        type: "string"
                      endpoint:
                        description: "The URL of the S3 server. If omitted, Amazon\
                          \ S3."
                        pattern: "^https?://.+"
                        type: "string"
                      pathStyle:
                        description: "Puts the bucket into the URL's path instead\
                          \ of its host name, as most other S3 servers need."
                        type: "boolean"
                      prefix:
                        description: "The folder in the bucket. If omitted, the top\
                          \ of the bucket."
                        type: "string"
                      region:
                        description: "The region of the bucket."
                        type: "string"
                    required:
                    - "bucket"
                    type: "object"
                  serviceAccountName:
                    description: "The ServiceAccount of the Jobs, for a cloud's workload\
                      \ identity."
                    type: "string"
                type: "object"
                x-kubernetes-validations:
                - message: "the storage of backups must have exactly one of s3 and\
                    \ pvc"
                  rule: "has(self.s3) != has(self.pvc)"
              ensemble:
                description: "The name of the Ensemble, in the same namespace."
                pattern: "^[a-z]([-a-z0-9]{0,38}[a-z0-9])?$"
                type: "string"
            required:
            - "ensemble"
            type: "object"
          status:
            default:
              observedGeneration: -1
              conditions:
              - type: "Ready"
                status: "Unknown"
                reason: "NotPickedUp"
                message: "No operator has picked up this EnsembleBackup yet. If this\
                  \ lasts, check that the operator is running and watches this namespace\
                  \ (chart value watch.namespaces)"
                lastTransitionTime: "1970-01-01T00:00:00Z"
                observedGeneration: 0
            description: "The progress and the result of the backup."
            properties:
              bytes:
                description: "The size of the file."
                format: "int64"
                type: "integer"
              clusterId:
                description: "The id of the cluster that the backup was taken from."
                type: "string"
              conditions:
                description: "Ready is True once the backup is written and verified.\
                  \ A scheduled backup also has Pruned, which tells whether the older\
                  \ ones were deleted."
                items:
                  properties:
                    lastTransitionTime:
                      description: "When the status last changed, in RFC 3339 format."
                      type: "string"
                    message:
                      description: "The cause and, if there is one, the action to\
                        \ take."
                      type: "string"
                    observedGeneration:
                      description: "The metadata.generation on which the condition\
                        \ is based."
                      format: "int64"
                      type: "integer"
                    reason:
                      description: "The machine-readable cause."
                      type: "string"
                    status:
                      description: "True, False, or Unknown if the operator cannot\
                        \ tell."
                      enum:
                      - "False"
                      - "True"
                      - "Unknown"
                      type: "string"
                    type:
                      description: "Ready or Pruned."
                      type: "string"
                  required:
                  - "lastTransitionTime"
                  - "message"
                  - "reason"
                  - "status"
                  - "type"
                  type: "object"
                type: "array"
                x-kubernetes-list-map-keys:
                - "type"
                x-kubernetes-list-type: "map"
              file:
                description: "The backup's file, relative to the destination's folder."
                type: "string"
              observedGeneration:
                description: "The metadata.generation on which this status is based."
                format: "int64"
                type: "integer"
              phase:
                description: "Pending, Running, Completed or Failed. The last two\
                  \ are final."
                enum:
                - "Completed"
                - "Failed"
                - "Pending"
                - "Running"
                type: "string"
              takenAt:
                description: "When the backup was taken."
                type: "string"
              treeTime:
                description: "When the tree in the backup was last changed."
                type: "string"
              znodes:
                description: "The number of znodes in the backup."
                format: "int64"
                type: "integer"
              zxid:
                description: "The zxid of the tree in the backup."
                type: "string"
            type: "object"
        required:
        - "spec"
        type: "object"
        x-kubernetes-validations:
        - message: "metadata.name must have at most 63 characters, because a Job is\
            \ named after it"
          rule: "self.metadata.name.size() <= 63"
    served: true
    storage: true
    subresources:
      status: {}
