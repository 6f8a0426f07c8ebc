---
apiVersion: "apiextensions.k8s.io/v1"
kind: "CustomResourceDefinition"
metadata:
  labels:
    servicebinding.io/provisioned-service: "true"
  name: "ensembles.quorate.dev"
spec:
  group: "quorate.dev"
  names:
    kind: "Ensemble"
    categories:
    - "all"
    plural: "ensembles"
    shortNames:
    - "ens"
    singular: "ensemble"
  scope: "Namespaced"
  versions:
  - additionalPrinterColumns:
    - jsonPath: ".status.conditions[?(@.type==\"Ready\")].status"
      name: "Ready"
      priority: 0
      type: "string"
    - jsonPath: ".spec.replicas"
      name: "Replicas"
      priority: 0
      type: "integer"
    - jsonPath: ".status.leader"
      name: "Leader"
      priority: 0
      type: "string"
    - jsonPath: ".status.version"
      name: "Version"
      priority: 0
      type: "string"
    - jsonPath: ".metadata.creationTimestamp"
      name: "Age"
      priority: 0
      type: "date"
    name: "v1alpha1"
    schema:
      openAPIV3Schema:
        description: "An ensemble of members that serve the ZooKeeper protocol."
        properties:
          spec:
            description: "What the ensemble shall be."
            properties:
              config:
                additionalProperties:
                  maxLength: 1024
                  type: "string"
                description: "Settings of the members by their names in zoo.cfg: tickTime\
                  \ (ms, 3000), maxClientCnxns (connections of one address, 60), minSessionTimeout\
                  \ (ms, 2 ticks), maxSessionTimeout (ms, 20 ticks), snapCount (entries,\
                  \ 100000), autopurge.snapRetainCount (snapshots, 3), autopurge.purgeInterval\
                  \ (without meaning), 4lw.commands.whitelist (words, \"srvr, stat,\
                  \ mntr, conf, isro, ruok\"), jute.maxbuffer (bytes, 1048575), quorate.peerTimeoutMs\
                  \ (ms, 1000). Values are strings: put quotes around numbers. maxClientCnxns,\
                  \ snapCount and 4lw.commands.whitelist are taken up by members that\
                  \ run; for the others they are restarted, one after the other."
                maxProperties: 64
                type: "object"
                x-kubernetes-validations:
                - message: "config must hold settings that may be changed, and no\
                    \ others: tickTime, maxClientCnxns, minSessionTimeout, maxSessionTimeout,\
                    \ snapCount, autopurge.snapRetainCount, autopurge.purgeInterval,\
                    \ 4lw.commands.whitelist, jute.maxbuffer, quorate.peerTimeoutMs"
                  rule: "self.all(key, key in ['tickTime', 'maxClientCnxns', 'minSessionTimeout',\
                    \ 'maxSessionTimeout', 'snapCount', 'autopurge.snapRetainCount',\
                    \ 'autopurge.purgeInterval', '4lw.commands.whitelist', 'jute.maxbuffer',\
                    \ 'quorate.peerTimeoutMs'])"
                - message: "config must have a number in quotes, of up to 10 digits,\
                    \ for every setting but 4lw.commands.whitelist"
                  rule: "self.all(key, key == '4lw.commands.whitelist' || self[key].matches('^(-1|[0-9]{1,10})$'))"
                - message: "config.minSessionTimeout must not be above config.maxSessionTimeout"
                  rule: "!['minSessionTimeout', 'maxSessionTimeout'].all(key, key\
                    \ in self && self[key].matches('^[1-9][0-9]{0,9}$')) || self['minSessionTimeout'].size()\
                    \ < self['maxSessionTimeout'].size() || (self['minSessionTimeout'].size()\
                    \ == self['maxSessionTimeout'].size() && self['minSessionTimeout']\
                    \ <= self['maxSessionTimeout'])"
              heal:
                default: {}
                description: "What is done for members that are lost."
                properties:
                  replaceAfterSeconds:
                    description: "After how many seconds a member that does not serve\
                      \ and can't come back on its volume by itself is replaced by\
                      \ a new one with a new id and an empty volume, which learns\
                      \ from the others: its node or its volume is lost, its data\
                      \ is damaged, or it reaches none of the others. Left out, never:\
                      \ then it is replaced when you ask for it by the annotation\
                      \ quorate.dev/replace."
                    type: "integer"
                    x-kubernetes-validations:
                    - message: "heal.replaceAfterSeconds must be from 60 to 31536000:\
                        \ most members that are gone come back within minutes"
                      rule: "self >= 60 && self <= 31536000"
                type: "object"
              image:
                description: "The container image of the members, for example quorate/ensemble:0.1.0."
                type: "string"
                x-kubernetes-validations:
                - message: "image must name a container image of at most 1024 characters,\
                    \ for example quorate/ensemble:0.1.0"
                  rule: "self.size() > 0 && self.size() <= 1024"
              levelSettleSeconds:
                default: 3600
                description: "How many seconds all members must have served with a\
                  \ new release before the ensemble takes up its rules and formats\
                  \ for good. Until then the image of the release before may be set\
                  \ again. Default: 3600."
                type: "integer"
                x-kubernetes-validations:
                - message: "levelSettleSeconds must be from 0 to 31536000, a year"
                  rule: "self >= 0 && self <= 31536000"
              maintenance:
                description: "When members that serve may be restarted or replaced\
                  \ and volumes grown for a changed spec. Left out, at any time. Lost\
                  \ members are brought back and scaling is done at any time."
                properties:
                  timeZone:
                    default: "UTC"
                    description: "The time zone of the windows, for example Europe/Berlin.\
                      \ Default: UTC."
                    maxLength: 64
                    type: "string"
                  windows:
                    description: "The windows. What is begun in one may end after\
                      \ it; what is left waits for the next one."
                    items:
                      properties:
                        days:
                          description: "The days on which it begins; left out, every\
                            \ day."
                          items:
                            enum:
                            - "Fri"
                            - "Mon"
                            - "Sat"
                            - "Sun"
                            - "Thu"
                            - "Tue"
                            - "Wed"
                            type: "string"
                          maxItems: 7
                          type: "array"
                        durationMinutes:
                          description: "How many minutes it lasts."
                          type: "integer"
                          x-kubernetes-validations:
                          - message: "durationMinutes must be from 1 to 10080, a week"
                            rule: "self >= 1 && self <= 10080"
                        start:
                          description: "When it begins, as HH:MM, for example 02:00."
                          maxLength: 5
                          type: "string"
                          x-kubernetes-validations:
                          - message: "start must be a time of day from 00:00 to 23:59,\
                              \ in quotes"
                            rule: "self.matches('^([01][0-9]|2[0-3]):[0-5][0-9]$')"
                      required:
                      - "durationMinutes"
                      - "start"
                      type: "object"
                    maxItems: 32
                    type: "array"
                required:
                - "windows"
                type: "object"
              maxVoters:
                default: 7
                description: "The most members that vote; members beyond it are observers.\
                  \ At most 7, since each write waits for more than half of the voters.\
                  \ An even number counts as the odd one below it. Default: 7."
                type: "integer"
                x-kubernetes-validations:
                - message: "maxVoters must be from 1 to 7, since each write waits\
                    \ for more than half of the voters"
                  rule: "self >= 1 && self <= 7"
              paused:
                default: false
                description: "True keeps the operator from adding, removing and restarting\
                  \ members for a changed spec. What is under way is left as it is;\
                  \ lost members are started again as always. Default: false."
                type: "boolean"
              podTemplate:
                description: "What else the Pods of the members shall have."
                properties:
                  affinity:
                    description: "Where the Pods may run: spec.affinity of a Pod."
                    properties:
                      nodeAffinity:
                        description: "Rules for the nodes of the Pods."
                        properties:
                          preferredDuringSchedulingIgnoredDuringExecution:
                            description: "Rules that a node should fulfil; the one\
                              \ with the most weight on its side is taken. Running\
                              \ Pods stay where they are."
                            items:
                              properties:
                                preference:
                                  description: "Which nodes are preferred."
                                  properties:
                                    matchExpressions:
                                      description: "Conditions on labels, all of which\
                                        \ must hold."
                                      items:
                                        properties:
                                          key:
                                            description: "The key of the label."
                                            type: "string"
                                          operator:
                                            description: "How the value is compared:\
                                              \ In, NotIn, Exists or DoesNotExist;\
                                              \ for nodes Gt and Lt as well."
                                            type: "string"
                                          values:
                                            description: "What is compared with: some\
                                              \ for In and NotIn, none for Exists\
                                              \ and DoesNotExist, one number for Gt\
                                              \ and Lt."
                                            items:
                                              type: "string"
                                            type: "array"
                                        type: "object"
                                      type: "array"
                                    matchFields:
                                      description: "Conditions on fields of the node,\
                                        \ all of which must hold."
                                      items:
                                        properties:
                                          key:
                                            description: "The field, such as metadata.name."
                                            type: "string"
                                          operator:
                                            description: "How the value is compared:\
                                              \ In, NotIn, Exists or DoesNotExist;\
                                              \ for nodes Gt and Lt as well."
                                            type: "string"
                                          values:
                                            description: "What is compared with: some\
                                              \ for In and NotIn, none for Exists\
                                              \ and DoesNotExist, one number for Gt\
                                              \ and Lt."
                                            items:
                                              type: "string"
                                            type: "array"
                                        type: "object"
                                      type: "array"
                                  type: "object"
                                weight:
                                  description: "What the rule counts when nodes are\
                                    \ compared, from 1 to 100."
                                  type: "integer"
                              type: "object"
                            type: "array"
                          requiredDuringSchedulingIgnoredDuringExecution:
                            description: "Rules that a node must fulfil to get a Pod.\
                              \ Running Pods stay where they are."
                            properties:
                              nodeSelectorTerms:
                                description: "Descriptions of nodes, one of which\
                                  \ must fit."
                                items:
                                  properties:
                                    matchExpressions:
                                      description: "Conditions on labels, all of which\
                                        \ must hold."
                                      items:
                                        properties:
                                          key:
                                            description: "The key of the label."
                                            type: "string"
                                          operator:
                                            description: "How the value is compared:\
                                              \ In, NotIn, Exists or DoesNotExist;\
                                              \ for nodes Gt and Lt as well."
                                            type: "string"
                                          values:
                                            description: "What is compared with: some\
                                              \ for In and NotIn, none for Exists\
                                              \ and DoesNotExist, one number for Gt\
                                              \ and Lt."
                                            items:
                                              type: "string"
                                            type: "array"
                                        type: "object"
                                      type: "array"
                                    matchFields:
                                      description: "Conditions on fields of the node,\
                                        \ all of which must hold."
                                      items:
                                        properties:
                                          key:
                                            description: "The field, such as metadata.name."
                                            type: "string"
                                          operator:
                                            description: "How the value is compared:\
                                              \ In, NotIn, Exists or DoesNotExist;\
                                              \ for nodes Gt and Lt as well."
                                            type: "string"
                                          values:
                                            description: "What is compared with: some\
                                              \ for In and NotIn, none for Exists\
                                              \ and DoesNotExist, one number for Gt\
                                              \ and Lt."
                                            items:
                                              type: "string"
                                            type: "array"
                                        type: "object"
                                      type: "array"
                                  type: "object"
                                type: "array"
                            type: "object"
                        type: "object"
                      podAffinity:
                        description: "Rules for being near other Pods."
                        properties:
                          preferredDuringSchedulingIgnoredDuringExecution:
                            description: "Rules that a node should fulfil; the one\
                              \ with the most weight on its side is taken. Running\
                              \ Pods stay where they are."
                            items:
                              properties:
                                podAffinityTerm:
                                  description: "Which other Pods are meant, and what\
                                    \ is near them."
                                  properties:
                                    labelSelector:
                                      description: "The labels of the Pods that are\
                                        \ meant. Left out, none is."
                                      properties:
                                        matchExpressions:
                                          description: "Conditions on labels, all\
                                            \ of which must hold."
                                          items:
                                            properties:
                                              key:
                                                description: "The key of the label."
                                                type: "string"
                                              operator:
                                                description: "How the value is compared:\
                                                  \ In, NotIn, Exists or DoesNotExist;\
                                                  \ for nodes Gt and Lt as well."
                                                type: "string"
                                              values:
                                                description: "What is compared with:\
                                                  \ some for In and NotIn, none for\
                                                  \ Exists and DoesNotExist, one number\
                                                  \ for Gt and Lt."
                                                items:
                                                  type: "string"
                                                type: "array"
                                            type: "object"
                                          type: "array"
                                        matchLabels:
                                          additionalProperties:
                                            type: "string"
                                          description: "Labels that must all be there,\
                                            \ with these values."
                                          type: "object"
                                      type: "object"
                                    matchLabelKeys:
                                      description: "Keys of labels whose values must\
                                        \ be those of the Pod that looks for a node."
                                      items:
                                        type: "string"
                                      type: "array"
                                    mismatchLabelKeys:
                                      description: "Keys of labels whose values must\
                                        \ not be those of the Pod that looks for a\
                                        \ node."
                                      items:
                                        type: "string"
                                      type: "array"
                                    namespaceSelector:
                                      description: "The labels of the namespaces that\
                                        \ are looked at, besides those in namespaces.\
                                        \ Empty ({}) means all."
                                      properties:
                                        matchExpressions:
                                          description: "Conditions on labels, all\
                                            \ of which must hold."
                                          items:
                                            properties:
                                              key:
                                                description: "The key of the label."
                                                type: "string"
                                              operator:
                                                description: "How the value is compared:\
                                                  \ In, NotIn, Exists or DoesNotExist;\
                                                  \ for nodes Gt and Lt as well."
                                                type: "string"
                                              values:
                                                description: "What is compared with:\
                                                  \ some for In and NotIn, none for\
                                                  \ Exists and DoesNotExist, one number\
                                                  \ for Gt and Lt."
                                                items:
                                                  type: "string"
                                                type: "array"
                                            type: "object"
                                          type: "array"
                                        matchLabels:
                                          additionalProperties:
                                            type: "string"
                                          description: "Labels that must all be there,\
                                            \ with these values."
                                          type: "object"
                                      type: "object"
                                    namespaces:
                                      description: "Names of the namespaces that are\
                                        \ looked at. Without them and without namespaceSelector\
                                        \ it is the one of the Ensemble."
                                      items:
                                        type: "string"
                                      type: "array"
                                    topologyKey:
                                      description: "The label of nodes by which places\
                                        \ are told apart, such as kubernetes.io/hostname\
                                        \ or topology.kubernetes.io/zone."
                                      type: "string"
                                  type: "object"
                                weight:
                                  description: "What the rule counts when nodes are\
                                    \ compared, from 1 to 100."
                                  type: "integer"
                              type: "object"
                            type: "array"
                          requiredDuringSchedulingIgnoredDuringExecution:
                            description: "Rules that a node must fulfil to get a Pod.\
                              \ Running Pods stay where they are."
                            items:
                              properties:
                                labelSelector:
                                  description: "The labels of the Pods that are meant.\
                                    \ Left out, none is."
                                  properties:
                                    matchExpressions:
                                      description: "Conditions on labels, all of which\
                                        \ must hold."
                                      items:
                                        properties:
                                          key:
                                            description: "The key of the label."
                                            type: "string"
                                          operator:
                                            description: "How the value is compared:\
                                              \ In, NotIn, Exists or DoesNotExist;\
                                              \ for nodes Gt and Lt as well."
                                            type: "string"
                                          values:
                                            description: "What is compared with: some\
                                              \ for In and NotIn, none for Exists\
                                              \ and DoesNotExist, one number for Gt\
                                              \ and Lt."
                                            items:
                                              type: "string"
                                            type: "array"
                                        type: "object"
                                      type: "array"
                                    matchLabels:
                                      additionalProperties:
                                        type: "string"
                                      description: "Labels that must all be there,\
                                        \ with these values."
                                      type: "object"
                                  type: "object"
                                matchLabelKeys:
                                  description: "Keys of labels whose values must be\
                                    \ those of the Pod that looks for a node."
                                  items:
                                    type: "string"
                                  type: "array"
                                mismatchLabelKeys:
                                  description: "Keys of labels whose values must not\
                                    \ be those of the Pod that looks for a node."
                                  items:
                                    type: "string"
                                  type: "array"
                                namespaceSelector:
                                  description: "The labels of the namespaces that\
                                    \ are looked at, besides those in namespaces.\
                                    \ Empty ({}) means all."
                                  properties:
                                    matchExpressions:
                                      description: "Conditions on labels, all of which\
                                        \ must hold."
                                      items:
                                        properties:
                                          key:
                                            description: "The key of the label."
                                            type: "string"
                                          operator:
                                            description: "How the value is compared:\
                                              \ In, NotIn, Exists or DoesNotExist;\
                                              \ for nodes Gt and Lt as well."
                                            type: "string"
                                          values:
                                            description: "What is compared with: some\
                                              \ for In and NotIn, none for Exists\
                                              \ and DoesNotExist, one number for Gt\
                                              \ and Lt."
                                            items:
                                              type: "string"
                                            type: "array"
                                        type: "object"
                                      type: "array"
                                    matchLabels:
                                      additionalProperties:
                                        type: "string"
                                      description: "Labels that must all be there,\
                                        \ with these values."
                                      type: "object"
                                  type: "object"
                                namespaces:
                                  description: "Names of the namespaces that are looked\
                                    \ at. Without them and without namespaceSelector\
                                    \ it is the one of the Ensemble."
                                  items:
                                    type: "string"
                                  type: "array"
                                topologyKey:
                                  description: "The label of nodes by which places\
                                    \ are told apart, such as kubernetes.io/hostname\
                                    \ or topology.kubernetes.io/zone."
                                  type: "string"
                              type: "object"
                            type: "array"
                        type: "object"
                      podAntiAffinity:
                        description: "Rules for being apart from other Pods."
                        properties:
                          preferredDuringSchedulingIgnoredDuringExecution:
                            description: "Rules that a node should fulfil; the one\
                              \ with the most weight on its side is taken. Running\
                              \ Pods stay where they are."
                            items:
                              properties:
                                podAffinityTerm:
                                  description: "Which other Pods are meant, and what\
                                    \ is near them."
                                  properties:
                                    labelSelector:
                                      description: "The labels of the Pods that are\
                                        \ meant. Left out, none is."
                                      properties:
                                        matchExpressions:
                                          description: "Conditions on labels, all\
                                            \ of which must hold."
                                          items:
                                            properties:
                                              key:
                                                description: "The key of the label."
                                                type: "string"
                                              operator:
                                                description: "How the value is compared:\
                                                  \ In, NotIn, Exists or DoesNotExist;\
                                                  \ for nodes Gt and Lt as well."
                                                type: "string"
                                              values:
                                                description: "What is compared with:\
                                                  \ some for In and NotIn, none for\
                                                  \ Exists and DoesNotExist, one number\
                                                  \ for Gt and Lt."
                                                items:
                                                  type: "string"
                                                type: "array"
                                            type: "object"
                                          type: "array"
                                        matchLabels:
                                          additionalProperties:
                                            type: "string"
                                          description: "Labels that must all be there,\
                                            \ with these values."
                                          type: "object"
                                      type: "object"
                                    matchLabelKeys:
                                      description: "Keys of labels whose values must\
                                        \ be those of the Pod that looks for a node."
                                      items:
                                        type: "string"
                                      type: "array"
                                    mismatchLabelKeys:
                                      description: "Keys of labels whose values must\
                                        \ not be those of the Pod that looks for a\
                                        \ node."
                                      items:
                                        type: "string"
                                      type: "array"
                                    namespaceSelector:
                                      description: "The labels of the namespaces that\
                                        \ are looked at, besides those in namespaces.\
                                        \ Empty ({}) means all."
                                      properties:
                                        matchExpressions:
                                          description: "Conditions on labels, all\
                                            \ of which must hold."
                                          items:
                                            properties:
                                              key:
                                                description: "The key of the label."
                                                type: "string"
                                              operator:
                                                description: "How the value is compared:\
                                                  \ In, NotIn, Exists or DoesNotExist;\
                                                  \ for nodes Gt and Lt as well."
                                                type: "string"
                                              values:
                                                description: "What is compared with:\
                                                  \ some for In and NotIn, none for\
                                                  \ Exists and DoesNotExist, one number\
                                                  \ for Gt and Lt."
                                                items:
                                                  type: "string"
                                                type: "array"
                                            type: "object"
                                          type: "array"
                                        matchLabels:
                                          additionalProperties:
                                            type: "string"
                                          description: "Labels that must all be there,\
                                            \ with these values."
                                          type: "object"
                                      type: "object"
                                    namespaces:
                                      description: "Names of the namespaces that are\
                                        \ looked at. Without them and without namespaceSelector\
                                        \ it is the one of the Ensemble."
                                      items:
                                        type: "string"
                                      type: "array"
                                    topologyKey:
                                      description: "The label of nodes by which places\
                                        \ are told apart, such as kubernetes.io/hostname\
                                        \ or topology.kubernetes.io/zone."
                                      type: "string"
                                  type: "object"
                                weight:
                                  description: "What the rule counts when nodes are\
                                    \ compared, from 1 to 100."
                                  type: "integer"
                              type: "object"
                            type: "array"
                          requiredDuringSchedulingIgnoredDuringExecution:
                            description: "Rules that a node must fulfil to get a Pod.\
                              \ Running Pods stay where they are."
                            items:
                              properties:
                                labelSelector:
                                  description: "The labels of the Pods that are meant.\
                                    \ Left out, none is."
                                  properties:
                                    matchExpressions:
                                      description: "Conditions on labels, all of which\
                                        \ must hold."
                                      items:
                                        properties:
                                          key:
                                            description: "The key of the label."
                                            type: "string"
                                          operator:
                                            description: "How the value is compared:\
                                              \ In, NotIn, Exists or DoesNotExist;\
                                              \ for nodes Gt and Lt as well."
                                            type: "string"
                                          values:
                                            description: "What is compared with: some\
                                              \ for In and NotIn, none for Exists\
                                              \ and DoesNotExist, one number for Gt\
                                              \ and Lt."
                                            items:
                                              type: "string"
                                            type: "array"
                                        type: "object"
                                      type: "array"
                                    matchLabels:
                                      additionalProperties:
                                        type: "string"
                                      description: "Labels that must all be there,\
                                        \ with these values."
                                      type: "object"
                                  type: "object"
                                matchLabelKeys:
                                  description: "Keys of labels whose values must be\
                                    \ those of the Pod that looks for a node."
                                  items:
                                    type: "string"
                                  type: "array"
                                mismatchLabelKeys:
                                  description: "Keys of labels whose values must not\
                                    \ be those of the Pod that looks for a node."
                                  items:
                                    type: "string"
                                  type: "array"
                                namespaceSelector:
                                  description: "The labels of the namespaces that\
                                    \ are looked at, besides those in namespaces.\
                                    \ Empty ({}) means all."
                                  properties:
                                    matchExpressions:
                                      description: "Conditions on labels, all of which\
                                        \ must hold."
                                      items:
                                        properties:
                                          key:
                                            description: "The key of the label."
                                            type: "string"
                                          operator:
                                            description: "How the value is compared:\
                                              \ In, NotIn, Exists or DoesNotExist;\
                                              \ for nodes Gt and Lt as well."
                                            type: "string"
                                          values:
                                            description: "What is compared with: some\
                                              \ for In and NotIn, none for Exists\
                                              \ and DoesNotExist, one number for Gt\
                                              \ and Lt."
                                            items:
                                              type: "string"
                                            type: "array"
                                        type: "object"
                                      type: "array"
                                    matchLabels:
                                      additionalProperties:
                                        type: "string"
                                      description: "Labels that must all be there,\
                                        \ with these values."
                                      type: "object"
                                  type: "object"
                                namespaces:
                                  description: "Names of the namespaces that are looked\
                                    \ at. Without them and without namespaceSelector\
                                    \ it is the one of the Ensemble."
                                  items:
                                    type: "string"
                                  type: "array"
                                topologyKey:
                                  description: "The label of nodes by which places\
                                    \ are told apart, such as kubernetes.io/hostname\
                                    \ or topology.kubernetes.io/zone."
                                  type: "string"
                              type: "object"
                            type: "array"
                        type: "object"
                    type: "object"
                  annotations:
                    additionalProperties:
                      type: "string"
                    description: "Annotations for the Pods, besides those of the operator."
                    type: "object"
                  imagePullPolicy:
                    description: "Always, IfNotPresent or Never: imagePullPolicy of\
                      \ a container. Left out, IfNotPresent."
                    type: "string"
                  imagePullSecrets:
                    description: "Secrets for pulling the image: spec.imagePullSecrets\
                      \ of a Pod."
                    items:
                      properties:
                        name:
                          description: "The name of the Secret, in the namespace of\
                            \ the Ensemble."
                          type: "string"
                      type: "object"
                    type: "array"
                  labels:
                    additionalProperties:
                      type: "string"
                    description: "Labels for the Pods, besides those of the operator."
                    type: "object"
                  nodeSelector:
                    additionalProperties:
                      type: "string"
                    description: "Labels that a node must have: spec.nodeSelector\
                      \ of a Pod."
                    type: "object"
                  priorityClassName:
                    description: "The PriorityClass of the Pods."
                    type: "string"
                  securityContext:
                    description: "spec.securityContext of a Pod, instead of the operator's\
                      \ own: an empty one ({}) leaves user and group to the cluster,\
                      \ as OpenShift wants it."
                    properties:
                      appArmorProfile:
                        description: "The AppArmor profile of the containers."
                        properties:
                          localhostProfile:
                            description: "The name of a profile on the node, with\
                              \ the type Localhost only."
                            type: "string"
                          type:
                            description: "Where the profile is from: RuntimeDefault,\
                              \ Localhost or Unconfined."
                            type: "string"
                        type: "object"
                      fsGroup:
                        description: "The id of the group that volumes belong to,\
                          \ so that the server may write to them."
                        type: "integer"
                      fsGroupChangePolicy:
                        description: "When the group of what is on a volume is set:\
                          \ Always, or with OnRootMismatch only where that of its\
                          \ root differs. The default is Always."
                        type: "string"
                      runAsGroup:
                        description: "The id of the group that the server runs as."
                        type: "integer"
                      runAsNonRoot:
                        description: "Whether the node refuses to run the server as\
                          \ root."
                        type: "boolean"
                      runAsUser:
                        description: "The id of the user that the server runs as."
                        type: "integer"
                      seLinuxChangePolicy:
                        description: "How volumes get their SELinux label: Recursive,\
                          \ file by file, or MountOption, by the way they are mounted.\
                          \ Left out, the cluster chooses."
                        type: "string"
                      seLinuxOptions:
                        description: "The SELinux context of the containers. Left\
                          \ out, the node gives each one of its own."
                        properties:
                          level:
                            description: "The level of the SELinux context."
                            type: "string"
                          role:
                            description: "The role of the SELinux context."
                            type: "string"
                          type:
                            description: "The type of the SELinux context."
                            type: "string"
                          user:
                            description: "The user of the SELinux context."
                            type: "string"
                        type: "object"
                      seccompProfile:
                        description: "The seccomp profile of the containers."
                        properties:
                          localhostProfile:
                            description: "The name of a profile on the node, with\
                              \ the type Localhost only."
                            type: "string"
                          type:
                            description: "Where the profile is from: RuntimeDefault,\
                              \ Localhost or Unconfined."
                            type: "string"
                        type: "object"
                      supplementalGroups:
                        description: "Ids of further groups of the server's process."
                        items:
                          type: "integer"
                        type: "array"
                      supplementalGroupsPolicy:
                        description: "Whether the groups in the image count, too:\
                          \ Merge, or Strict for not. The default is Merge."
                        type: "string"
                      sysctls:
                        description: "Settings of the kernel for the Pod."
                        items:
                          properties:
                            name:
                              description: "The name of the setting."
                              type: "string"
                            value:
                              description: "The value of the setting."
                              type: "string"
                          type: "object"
                        type: "array"
                      windowsOptions:
                        description: "Settings for nodes with Windows, on which the\
                          \ server does not run."
                        properties:
                          gmsaCredentialSpec:
                            description: "The credential spec of a group managed service\
                              \ account."
                            type: "string"
                          gmsaCredentialSpecName:
                            description: "The name of the credential spec."
                            type: "string"
                          hostProcess:
                            description: "Whether it runs as a process of the host."
                            type: "boolean"
                          runAsUserName:
                            description: "The name of the Windows user that it runs\
                              \ as."
                            type: "string"
                        type: "object"
                    type: "object"
                  tolerations:
                    description: "Taints that the Pods bear: spec.tolerations of a\
                      \ Pod."
                    items:
                      properties:
                        effect:
                          description: "The effect of the taint: NoSchedule, PreferNoSchedule\
                            \ or NoExecute. Left out, it is any."
                          type: "string"
                        key:
                          description: "The key of the taint. Left out, with the operator\
                            \ Exists, it is any."
                          type: "string"
                        operator:
                          description: "Exists, or Equal for a taint with the same\
                            \ value. The default is Equal."
                          type: "string"
                        tolerationSeconds:
                          description: "For how many seconds a Pod stays on a node\
                            \ that gets a taint with the effect NoExecute. Left out,\
                            \ for ever."
                          type: "integer"
                        value:
                          description: "The value of the taint; none with the operator\
                            \ Exists."
                          type: "string"
                      type: "object"
                    type: "array"
                  topologySpreadConstraints:
                    description: "How the Pods are spread: spec.topologySpreadConstraints\
                      \ of a Pod. Left out, they are spread over zones and nodes as\
                      \ far as that is possible."
                    items:
                      properties:
                        labelSelector:
                          description: "The labels of the Pods that are counted. Left\
                            \ out, none is."
                          properties:
                            matchExpressions:
                              description: "Conditions on labels, all of which must\
                                \ hold."
                              items:
                                properties:
                                  key:
                                    description: "The key of the label."
                                    type: "string"
                                  operator:
                                    description: "How the value is compared: In, NotIn,\
                                      \ Exists or DoesNotExist; for nodes Gt and Lt\
                                      \ as well."
                                    type: "string"
                                  values:
                                    description: "What is compared with: some for\
                                      \ In and NotIn, none for Exists and DoesNotExist,\
                                      \ one number for Gt and Lt."
                                    items:
                                      type: "string"
                                    type: "array"
                                type: "object"
                              type: "array"
                            matchLabels:
                              additionalProperties:
                                type: "string"
                              description: "Labels that must all be there, with these\
                                \ values."
                              type: "object"
                          type: "object"
                        matchLabelKeys:
                          description: "Keys of labels whose values must be those\
                            \ of the Pod that looks for a node."
                          items:
                            type: "string"
                          type: "array"
                        maxSkew:
                          description: "By how many Pods places may differ, 1 or more."
                          type: "integer"
                        minDomains:
                          description: "How many places there should be at least:\
                            \ with fewer of them the least number of Pods counts as\
                            \ 0. The default is 1."
                          type: "integer"
                        nodeAffinityPolicy:
                          description: "Whether only nodes count that the Pod's own\
                            \ rules allow: Honor or Ignore. The default is Honor."
                          type: "string"
                        nodeTaintsPolicy:
                          description: "Whether nodes count whose taints the Pod does\
                            \ not bear: with Ignore they do, with Honor they don't.\
                            \ The default is Ignore."
                          type: "string"
                        topologyKey:
                          description: "The label of nodes by which places are told\
                            \ apart, such as kubernetes.io/hostname or topology.kubernetes.io/zone."
                          type: "string"
                        whenUnsatisfiable:
                          description: "What becomes of a Pod that would break the\
                            \ rule: DoNotSchedule or ScheduleAnyway."
                          type: "string"
                      type: "object"
                    type: "array"
                type: "object"
              readyTimeoutSeconds:
                default: 600
                description: "How many seconds a member that was restarted for a changed\
                  \ spec may take to be in sync and Ready again. After that the operator\
                  \ restarts no other member until it is, or until the spec is changed.\
                  \ Default: 600."
                type: "integer"
                x-kubernetes-validations:
                - message: "readyTimeoutSeconds must be from 10 to 86400: a member\
                    \ replays its log and catches up within it"
                  rule: "self >= 10 && self <= 86400"
              recovery:
                description: "What may be given up when most of the voters are lost\
                  \ for good."
                properties:
                  lostMembers:
                    description: "Ids of members that are lost for good: the numbers\
                      \ at the ends of their Pods' names. It is a consent to lose\
                      \ what only they have, and no command: as long as a quorum of\
                      \ the voters is left, nothing happens. When it is not, the member\
                      \ with the newest data among the others goes on alone, and new\
                      \ members take the place of those named. Ids are never given\
                      \ again, so it may stay here; but take out who came back after\
                      \ all, or it is given up unasked the next time."
                    items:
                      type: "integer"
                    maxItems: 99
                    type: "array"
                    x-kubernetes-validations:
                    - message: "recovery.lostMembers must hold ids of members, which\
                        \ are the numbers at the ends of their Pods' names"
                      rule: "self.all(id, id >= 1)"
                required:
                - "lostMembers"
                type: "object"
              replicas:
                default: 3
                description: "How many members the ensemble has. The largest odd number\
                  \ of them up to maxVoters votes, the rest are observers, which only\
                  \ serve clients. It serves as long as more than half of the voters\
                  \ are up, so 3 survive the loss of one and 5 the loss of two. May\
                  \ be changed at any time, by kubectl scale too. Default: 3."
                type: "integer"
                x-kubernetes-validations:
                - message: "replicas must be from 1 to 99: choose 3 to survive the\
                    \ loss of one member, 5 to survive the loss of two"
                  rule: "self >= 1 && self <= 99"
              resources:
                description: "CPU and memory of each member, as in a container of\
                  \ a Pod. Where neither a request nor a limit is given, 100m of cpu\
                  \ and 256Mi of memory are requested: without a request a busy node\
                  \ may let a member stand still for seconds. Where no limit of memory\
                  \ is given it is 1Gi, or what is requested if that is more: the\
                  \ heap is 45 % of it."
                properties:
                  limits:
                    additionalProperties:
                      x-kubernetes-int-or-string: true
                    description: "What a member must not exceed, for example memory:\
                      \ 1Gi."
                    type: "object"
                  requests:
                    additionalProperties:
                      x-kubernetes-int-or-string: true
                    description: "What a member is promised, for example cpu: 500m\
                      \ and memory: 1Gi."
                    type: "object"
                type: "object"
              storage:
                default:
                  size: "10Gi"
                  claimPolicy: "Retain"
                description: "The volume of each member. Everything that a member\
                  \ must not forget is on it."
                properties:
                  accessMode:
                    description: "How volumes are asked for that are made from now\
                      \ on. With ReadWriteOncePod, which most CSI drivers know, Kubernetes\
                      \ itself keeps a second Pod from a volume that is in use. Left\
                      \ out: ReadWriteOnce, which every driver knows."
                    enum:
                    - "ReadWriteOnce"
                    - "ReadWriteOncePod"
                    type: "string"
                  claimPolicy:
                    default: "Retain"
                    description: "What becomes of the volumes when the Ensemble is\
                      \ deleted. Retain keeps them: an Ensemble made again under the\
                      \ same name has its data back. Delete removes them and all data.\
                      \ It may be changed at any time. Default: Retain."
                    enum:
                    - "Delete"
                    - "Retain"
                    type: "string"
                  className:
                    description: "The StorageClass of the volumes; left out, the default\
                      \ class of the cluster."
                    type: "string"
                  size:
                    default: "10Gi"
                    description: "The size of the volume of each member, for example\
                      \ 500Mi. Default: 10Gi."
                    type: "string"
                    x-kubernetes-validations:
                    - message: "storage.size must be a quantity of bytes such as 500Mi\
                        \ or 10Gi"
                      rule: "self.matches('^[1-9][0-9]*([.][0-9]+)?(k|M|G|T|P|Ki|Mi|Gi|Ti|Pi)?$')"
                type: "object"
            required:
            - "image"
            type: "object"
          status:
            description: "What the operator sees. It is a report only: nothing is\
              \ decided by it."
            properties:
              binding:
                description: "The Secret that tells applications how to connect, for\
                  \ the Service Binding Specification; left out until it is there."
                properties:
                  name:
                    description: "The Secret, in the namespace of the Ensemble, with\
                      \ type, provider, host, port, uri and connection-string."
                    type: "string"
                type: "object"
              clientEndpoints:
                description: "Addresses for clients, one a member. Joined by commas\
                  \ they are a connect string."
                items:
                  type: "string"
                type: "array"
              clusterId:
                description: "The identity of the ensemble and of its data: the uid\
                  \ of the Ensemble that founded it."
                type: "string"
              conditions:
                description: "Available: clients are served by a quorum. Ready: all\
                  \ members serve and are as the spec says. Progressing: the operator\
                  \ is at work. Degraded: something is broken, or a member is missing.\
                  \ Initialized: the ensemble was founded."
                items:
                  properties:
                    lastTransitionTime:
                      description: "When the status changed last, RFC 3339."
                      format: "date-time"
                      type: "string"
                    message:
                      description: "Why, in a sentence for people."
                      type: "string"
                    observedGeneration:
                      description: "The metadata.generation that was observed."
                      format: "int64"
                      type: "integer"
                    reason:
                      description: "Why, in one word for programs."
                      type: "string"
                    status:
                      description: "True, False, or Unknown where the operator can't\
                        \ tell."
                      enum:
                      - "False"
                      - "True"
                      - "Unknown"
                      type: "string"
                    type:
                      description: "What is observed: Available, Ready, Progressing,\
                        \ Degraded or Initialized."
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
              leader:
                description: "The Pod of the leader; left out while there is none."
                type: "string"
              members:
                description: "The members, by id."
                items:
                  properties:
                    id:
                      description: "The member's id. It is never given to another\
                        \ member."
                      type: "integer"
                    pod:
                      description: "The name of its Pod."
                      type: "string"
                    ready:
                      description: "Whether it is in sync in a quorum and its Pod\
                        \ is Ready."
                      type: "boolean"
                    role:
                      description: "What the member says that it is: leader, follower,\
                        \ observer, looking, founding or stopped; unknown where it\
                        \ does not answer."
                      type: "string"
                  required:
                  - "id"
                  - "pod"
                  - "ready"
                  - "role"
                  type: "object"
                type: "array"
                x-kubernetes-list-map-keys:
                - "id"
                x-kubernetes-list-type: "map"
              observedGeneration:
                description: "The metadata.generation that this status speaks of."
                format: "int64"
                type: "integer"
              readyMembers:
                description: "How many members are ready."
                type: "integer"
              replicas:
                description: "How many members there are, those that are being added\
                  \ included."
                type: "integer"
              selector:
                description: "Selects the Pods of the members, for autoscalers."
                type: "string"
              version:
                description: "The release that the members run; left out while it\
                  \ isn't known, several while they differ."
                type: "string"
            type: "object"
        required:
        - "spec"
        type: "object"
        x-kubernetes-validations:
        - message: "metadata.name must have at most 40 characters, since pods and\
            \ Services are named after it: choose a shorter name"
          rule: "self.metadata.name.size() <= 40"
        - message: "metadata.name must start with a letter and hold only lower case\
            \ letters, digits and '-', since Services are named after it: choose a\
            \ name without '.' and without a digit in front"
          rule: "self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')"
    served: true
    storage: true
    subresources:
      scale:
        labelSelectorPath: ".status.selector"
        specReplicasPath: ".spec.replicas"
        statusReplicasPath: ".status.replicas"
      status: {}
