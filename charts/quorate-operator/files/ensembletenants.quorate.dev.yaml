---
apiVersion: "apiextensions.k8s.io/v1"
kind: "CustomResourceDefinition"
metadata:
  labels:
    servicebinding.io/provisioned-service: "true"
  name: "ensembletenants.quorate.dev"
spec:
  group: "quorate.dev"
  names:
    kind: "EnsembleTenant"
    plural: "ensembletenants"
    shortNames:
    - "enst"
    singular: "ensembletenant"
  scope: "Namespaced"
  versions:
  - additionalPrinterColumns:
    - jsonPath: ".spec.ensemble"
      name: "Ensemble"
      type: "string"
    - jsonPath: ".status.conditions[?(@.type==\"Ready\")].status"
      name: "Ready"
      type: "string"
    - jsonPath: ".status.conditions[?(@.type==\"Ready\")].reason"
      name: "Reason"
      type: "string"
    - jsonPath: ".status.usage.znodes"
      name: "Znodes"
      type: "integer"
    - jsonPath: ".status.limits.znodes"
      name: "Max-Znodes"
      type: "integer"
    - jsonPath: ".status.usage.bytes"
      name: "Bytes"
      type: "integer"
    - jsonPath: ".status.limits.bytes"
      name: "Max-Bytes"
      type: "integer"
    - jsonPath: ".metadata.creationTimestamp"
      name: "Age"
      type: "date"
    name: "v1alpha1"
    schema:
      openAPIV3Schema:
        description: "One application's subtree of a shared Ensemble, with its own\
          \ credentials and limits."
        properties:
          spec:
            description: "The Ensemble, and what the application asks of it."
            properties:
              deletionPolicy:
                default: "Retain"
                description: "What happens to the subtree when this resource or its\
                  \ namespace is deleted. Retain keeps it for a later EnsembleTenant\
                  \ of the same name. Access is revoked in both cases. Default: Retain."
                enum:
                - "Delete"
                - "Retain"
                type: "string"
              ensemble:
                description: "The Ensemble, as NAMESPACE/NAME. Its spec.tenants must\
                  \ list or select this resource's namespace. The field cannot be\
                  \ changed."
                maxLength: 104
                type: "string"
                x-kubernetes-validations:
                - message: "ensemble must name an Ensemble as NAMESPACE/NAME"
                  rule: "self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?/[a-z]([-a-z0-9]*[a-z0-9])?$')"
                - message: "ensemble must not change, because the data would not move:\
                    \ create another EnsembleTenant"
                  rule: "self == oldSelf"
              limits:
                description: "What the tenant may use. The Ensemble's spec.tenants.maxLimits\
                  \ replaces each limit that is omitted or larger. Without either,\
                  \ there is no limit."
                properties:
                  bytes:
                    description: "The size of the subtree, as the size limit of the\
                      \ tree counts it."
                    format: "int64"
                    minimum: 1.0
                    type: "integer"
                  connections:
                    description: "The connections to each member."
                    format: "int64"
                    minimum: 1.0
                    type: "integer"
                  requestsPerSecond:
                    description: "The requests a second to each member. Further requests\
                      \ are delayed."
                    format: "int64"
                    minimum: 1.0
                    type: "integer"
                  watches:
                    description: "The watches on each member."
                    format: "int64"
                    minimum: 1.0
                    type: "integer"
                  znodes:
                    description: "The number of znodes in the subtree, including its\
                      \ root."
                    format: "int64"
                    minimum: 1.0
                    type: "integer"
                type: "object"
              passwordOverlapSeconds:
                default: 600
                description: "How long no connection must have used the previous password\
                  \ before a rotation revokes it. Default: 600."
                type: "integer"
                x-kubernetes-validations:
                - message: "passwordOverlapSeconds must be from 0 to 86400 (one day)"
                  rule: "self >= 0 && self <= 86400"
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
                message: "No operator has picked up this EnsembleTenant yet. If this\
                  \ lasts, check that the operator is running, watches this namespace\
                  \ (chart value watch.namespaces) and was started after the CRD was\
                  \ installed"
                lastTransitionTime: "1970-01-01T00:00:00Z"
                observedGeneration: 0
            description: "Whether the tenant can be used, and its usage."
            properties:
              binding:
                description: "The Secret from which the application reads how to connect."
                properties:
                  name:
                    description: "The name of the Secret in this resource's namespace."
                    type: "string"
                type: "object"
              conditions:
                description: "Ready is True while the ensemble accepts the credentials\
                  \ in the binding Secret."
                items:
                  properties:
                    lastTransitionTime:
                      description: "When the status last changed, in RFC 3339 format."
                      format: "date-time"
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
                      description: "Ready."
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
              limits:
                description: "The limits that the ensemble enforces."
                properties:
                  bytes:
                    description: "The size of the subtree, as the size limit of the\
                      \ tree counts it."
                    format: "int64"
                    minimum: 1.0
                    type: "integer"
                  connections:
                    description: "The connections to each member."
                    format: "int64"
                    minimum: 1.0
                    type: "integer"
                  requestsPerSecond:
                    description: "The requests a second to each member. Further requests\
                      \ are delayed."
                    format: "int64"
                    minimum: 1.0
                    type: "integer"
                  watches:
                    description: "The watches on each member."
                    format: "int64"
                    minimum: 1.0
                    type: "integer"
                  znodes:
                    description: "The number of znodes in the subtree, including its\
                      \ root."
                    format: "int64"
                    minimum: 1.0
                    type: "integer"
                type: "object"
              observedGeneration:
                description: "The metadata.generation on which this status is based."
                format: "int64"
                type: "integer"
              path:
                description: "The root of the tenant's subtree."
                type: "string"
              usage:
                description: "What the tenant uses. It is updated every 30 seconds."
                properties:
                  bytes:
                    description: "The size of the subtree."
                    format: "int64"
                    type: "integer"
                  connections:
                    description: "The connections to the member that has the most."
                    format: "int64"
                    type: "integer"
                  watches:
                    description: "The watches on the member that has the most."
                    format: "int64"
                    type: "integer"
                  znodes:
                    description: "The number of znodes in the subtree, including its\
                      \ root."
                    format: "int64"
                    type: "integer"
                type: "object"
            type: "object"
        required:
        - "spec"
        type: "object"
        x-kubernetes-validations:
        - message: "metadata.name must have at most 63 characters and no '.', because\
            \ it is part of the user name"
          rule: "self.metadata.name.size() <= 63 && !self.metadata.name.contains('.')"
    served: true
    storage: true
    subresources:
      status: {}
