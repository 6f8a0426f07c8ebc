---
apiVersion: "apiextensions.k8s.io/v1"
kind: "CustomResourceDefinition"
metadata:
  name: "ensemblerollouts.quorate.dev"
spec:
  group: "quorate.dev"
  names:
    kind: "EnsembleRollout"
    plural: "ensemblerollouts"
    shortNames:
    - "ensr"
    singular: "ensemblerollout"
  scope: "Namespaced"
  versions:
  - additionalPrinterColumns:
    - jsonPath: ".status.conditions[?(@.type==\"Ready\")].status"
      name: "Ready"
      type: "string"
    - jsonPath: ".status.conditions[?(@.type==\"Ready\")].reason"
      name: "Reason"
      type: "string"
    - jsonPath: ".status.wave"
      name: "Wave"
      type: "string"
    - jsonPath: ".status.updatedOfTotal"
      name: "Updated"
      type: "string"
    - jsonPath: ".spec.image"
      name: "Image"
      type: "string"
    - jsonPath: ".metadata.creationTimestamp"
      name: "Age"
      type: "date"
    name: "v1alpha1"
    schema:
      openAPIV3Schema:
        description: "Updates the Ensembles that name it in spec.rolloutName, in waves.\
          \ It must be in the operator's namespace."
        properties:
          spec:
            description: "The image and the waves."
            properties:
              approvals:
                additionalProperties:
                  maxLength: 1024
                  type: "string"
                description: "The approved image of each wave that has requireApproval,\
                  \ by the wave's name. An approval counts only while it equals spec.image.\
                  \ It also lets the rollout pass a wave that selects no ensemble."
                maxProperties: 100
                type: "object"
              backupBeforeLevelRaise:
                default: false
                description: "Backs up each Ensemble that has spec.backup before its\
                  \ feature level is raised. The level stays until the backup has\
                  \ completed. Default: false."
                type: "boolean"
              deadlineSeconds:
                default: 3600
                description: "How long an ensemble that is paused, hibernated or unhealthy\
                  \ holds up its wave. It is then skipped. This time plus soakSeconds\
                  \ also limits the update of one ensemble. Maintenance windows add\
                  \ one week. Default: 3600."
                type: "integer"
                x-kubernetes-validations:
                - message: "deadlineSeconds must be from 60 to 2592000 (30 days)"
                  rule: "self >= 60 && self <= 2592000"
              image:
                description: "The server image of all Ensembles that name this rollout.\
                  \ A change starts at the first wave, and returns unfinished updates\
                  \ to their previous image."
                maxLength: 1024
                type: "string"
                x-kubernetes-validations:
                - message: "image must name a container image, as REGISTRY/ensemble:VERSION"
                  rule: "self.matches('^[!-~]+$')"
              minSessionsPercent:
                default: 80
                description: "The share of its earlier sessions that an ensemble must\
                  \ keep during its soak. The number of sessions is rounded down,\
                  \ and 0 turns the check off. Default: 80."
                type: "integer"
                x-kubernetes-validations:
                - message: "minSessionsPercent must be from 0 to 100"
                  rule: "self >= 0 && self <= 100"
              paused:
                default: false
                description: "Keeps ensembles from starting an update or raising their\
                  \ feature level. Updates that have started finish, and a failed\
                  \ ensemble is still rolled back. Default: false."
                type: "boolean"
              retries:
                additionalProperties:
                  maxLength: 64
                  type: "string"
                description: "Requests to try a failed or abandoned Ensemble again,\
                  \ by NAMESPACE/NAME. Each new value, such as the current time, causes\
                  \ one attempt."
                maxProperties: 1000
                type: "object"
                x-kubernetes-validations:
                - message: "retries must have keys of the form NAMESPACE/NAME"
                  rule: "self.all(name, name.matches('^[-a-z0-9]+/[-a-z0-9]+$'))"
              skip:
                description: "The Ensembles to leave out, as NAMESPACE/NAME. They\
                  \ keep their image, and neither hold up nor halt the rollout. An\
                  \ unfinished update is rolled back."
                items:
                  maxLength: 104
                  type: "string"
                maxItems: 1000
                type: "array"
                x-kubernetes-validations:
                - message: "skip must list Ensembles as NAMESPACE/NAME"
                  rule: "self.all(name, name.matches('^[-a-z0-9]+/[-a-z0-9]+$'))"
              waves:
                description: "The waves, in order. An Ensemble belongs to the first\
                  \ wave that selects it. Those that no wave selects go last, in a\
                  \ wave with the name remaining and the default settings."
                items:
                  properties:
                    maxConcurrent:
                      default: 1
                      description: "How many of the wave's ensembles may update, soak\
                        \ or roll back at once. Default: 1."
                      type: "integer"
                      x-kubernetes-validations:
                      - message: "maxConcurrent must be from 1 to 1000"
                        rule: "self >= 1 && self <= 1000"
                    name:
                      description: "The name of the wave."
                      maxLength: 63
                      type: "string"
                      x-kubernetes-validations:
                      - message: "a wave's name must contain only lowercase letters,\
                          \ digits and '-'"
                        rule: "self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')"
                      - message: "a wave's name must not be remaining, which stands\
                          \ for the Ensembles that no wave selects"
                        rule: "self != 'remaining'"
                    namespaces:
                      description: "The namespaces of the wave's Ensembles. If omitted,\
                        \ any namespace."
                      items:
                        maxLength: 63
                        type: "string"
                      maxItems: 500
                      type: "array"
                      x-kubernetes-validations:
                      - message: "namespaces must list at least one namespace, without\
                          \ wildcards: omit it to select all"
                        rule: "self.size() > 0 && self.all(name, name.matches('^[-a-z0-9]+$'))"
                    requireApproval:
                      default: false
                      description: "Whether this wave and the later ones wait for\
                        \ an entry in spec.approvals. Default: false."
                      type: "boolean"
                    selector:
                      description: "The labels of the wave's Ensembles. If omitted,\
                        \ any labels."
                      properties:
                        matchExpressions:
                          description: "The requirements that its labels must meet."
                          items:
                            properties:
                              key:
                                description: "The key of the label."
                                type: "string"
                              operator:
                                description: "How the label relates to the values."
                                enum:
                                - "In"
                                - "NotIn"
                                - "Exists"
                                - "DoesNotExist"
                                maxLength: 12
                                type: "string"
                              values:
                                description: "The values for In and NotIn."
                                items:
                                  type: "string"
                                type: "array"
                            required:
                            - "key"
                            - "operator"
                            type: "object"
                            x-kubernetes-validations:
                            - message: "values must be set for In and NotIn, and empty\
                                \ for Exists and DoesNotExist"
                              rule: "(self.operator in ['In', 'NotIn']) == (has(self.values)\
                                \ && self.values.size() > 0)"
                          maxItems: 32
                          type: "array"
                        matchLabels:
                          additionalProperties:
                            type: "string"
                          description: "The labels that a selected object must have."
                          type: "object"
                      type: "object"
                    soakSeconds:
                      default: 600
                      description: "How long each ensemble must stay healthy after\
                        \ its update. Default: 600."
                      type: "integer"
                      x-kubernetes-validations:
                      - message: "soakSeconds must be from 0 to 2592000 (30 days)"
                        rule: "self >= 0 && self <= 2592000"
                  required:
                  - "name"
                  type: "object"
                maxItems: 20
                type: "array"
                x-kubernetes-validations:
                - message: "waves must have different names"
                  rule: "self.all(a, self.exists_one(b, a.name == b.name))"
                - message: "a wave without namespaces and selector selects every Ensemble,\
                    \ so it must be the last"
                  rule: "self.all(w, has(w.namespaces) || has(w.selector) || w.name\
                    \ == self[self.size() - 1].name)"
            required:
            - "image"
            type: "object"
          status:
            default:
              observedGeneration: -1
              conditions:
              - type: "Ready"
                status: "Unknown"
                reason: "NotPickedUp"
                message: "No operator has picked up this EnsembleRollout yet. If this\
                  \ lasts, check that the operator is running in this namespace and\
                  \ was started after the CRD was installed"
                lastTransitionTime: "1970-01-01T00:00:00Z"
                observedGeneration: 0
            description: "The progress of the rollout. It is also the operator's record\
              \ of each ensemble's previous image."
            properties:
              completedImage:
                description: "The last image that passed all waves, and that an ensemble\
                  \ has run. New Ensembles start on it. If there is none, they start\
                  \ on spec.image, unless that has failed a check."
                type: "string"
              conditions:
                description: "The rollout's conditions. Ready: every ensemble is updated\
                  \ or skipped. Reconciling: the rollout is under way or waiting.\
                  \ Stalled: a failure or an empty wave has halted it."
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
                      description: "Ready, Reconciling or Stalled."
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
              ensembles:
                description: "The Ensembles that name this rollout, ordered by wave.\
                  \ A new one is listed once a member has been Ready."
                items:
                  properties:
                    baseline:
                      description: "What the checks compare with."
                      properties:
                        epoch:
                          description: "The leader's epoch when the soak began."
                          format: "int64"
                          type: "integer"
                        podsHash:
                          description: "A hash of the uids of the member Pods when\
                            \ the soak began."
                          type: "string"
                        sessions:
                          description: "The number of sessions before the update."
                          format: "int64"
                          type: "integer"
                      type: "object"
                    image:
                      description: "The image that the ensemble runs or is changing\
                        \ to."
                      type: "string"
                    message:
                      description: "The reason in words."
                      type: "string"
                    name:
                      description: "The Ensemble, as NAMESPACE/NAME."
                      type: "string"
                    phase:
                      description: "How far the ensemble has come."
                      enum:
                      - "Failed"
                      - "Pending"
                      - "RollingBack"
                      - "Skipped"
                      - "Soaking"
                      - "Updated"
                      - "Updating"
                      type: "string"
                    previousImage:
                      description: "The image before its update. Absent once the rollout\
                        \ is complete."
                      type: "string"
                    reason:
                      description: "What the ensemble waits for, or the check that\
                        \ it failed."
                      type: "string"
                    retry:
                      description: "Its value in spec.retries when it failed or was\
                        \ abandoned."
                      type: "string"
                    since:
                      description: "Since when it has been soaking, or else paused,\
                        \ hibernated or unhealthy."
                      format: "date-time"
                      type: "string"
                    startedAt:
                      description: "When its update, its rollback or its wait for\
                        \ its owner began."
                      format: "date-time"
                      type: "string"
                    uid:
                      description: "The uid of the Ensemble."
                      type: "string"
                    wave:
                      description: "The ensemble's wave. It does not change during\
                        \ an update."
                      type: "string"
                  required:
                  - "image"
                  - "name"
                  - "phase"
                  - "uid"
                  - "wave"
                  type: "object"
                type: "array"
              image:
                description: "The spec.image on which this status is based."
                type: "string"
              observedGeneration:
                description: "The metadata.generation on which this status is based."
                format: "int64"
                type: "integer"
              startedAt:
                description: "When the rollout of that image began."
                format: "date-time"
                type: "string"
              updatedOfTotal:
                description: "The updated ensembles and all ensembles, such as 3/40,\
                  \ for kubectl get."
                type: "string"
              wave:
                description: "The first wave that is not finished. Absent if all are."
                type: "string"
            type: "object"
        required:
        - "spec"
        type: "object"
        x-kubernetes-validations:
        - message: "metadata.name must have at most 63 characters and no '.'"
          rule: "self.metadata.name.size() <= 63 && !self.metadata.name.contains('.')"
    served: true
    storage: true
    subresources:
      status: {}
