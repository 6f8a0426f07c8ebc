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
      type: "string"
    - jsonPath: ".spec.replicas"
      name: "Replicas"
      type: "integer"
    - jsonPath: ".status.leader"
      name: "Leader"
      type: "string"
    - jsonPath: ".status.version"
      name: "Version"
      type: "string"
    - jsonPath: ".status.readyOfDesired"
      name: "Members"
      type: "string"
    - jsonPath: ".status.conditions[?(@.type==\"Available\")].status"
      name: "Available"
      type: "string"
    - jsonPath: ".status.conditions[?(@.type==\"Ready\")].reason"
      name: "Reason"
      type: "string"
    - jsonPath: ".metadata.creationTimestamp"
      name: "Age"
      type: "date"
    - jsonPath: ".status.image"
      name: "Image"
      priority: 1
      type: "string"
    name: "v1alpha1"
    schema:
      openAPIV3Schema:
        description: "An ensemble of ZooKeeper-compatible servers."
        properties:
          spec:
            default: {}
            description: "The desired state of the ensemble."
            properties:
              auth:
                description: "The superuser, the SASL users and Kerberos, and whether\
                  \ clients must authenticate. A change of these fields causes a rolling\
                  \ restart."
                properties:
                  kerberos:
                    description: "Authenticates clients by their Kerberos tickets."
                    properties:
                      keytabSecret:
                        description: "A Secret whose key keytab holds the keys of\
                          \ zookeeper/HOST, for each HOST by which clients name a\
                          \ member. New keys need no restart."
                        type: "string"
                        x-kubernetes-validations:
                        - message: "auth.kerberos.keytabSecret must be the name of\
                            \ a Secret in the Ensemble's namespace"
                          rule: "self.size() <= 253 && self.matches('^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')"
                      realm:
                        description: "The local realm. The kerberos.* settings of\
                          \ spec.config shorten only its principals, unless security.auth_to_local\
                          \ has other rules."
                        type: "string"
                        x-kubernetes-validations:
                        - message: "auth.kerberos.realm must be a realm such as EXAMPLE.COM"
                          rule: "self.size() <= 253 && self.matches('^[-A-Za-z0-9._]+$')"
                    required:
                    - "keytabSecret"
                    - "realm"
                    type: "object"
                  required:
                    description: "Disconnects clients that have neither logged in\
                      \ by SASL nor presented a TLS certificate. If omitted, they\
                      \ may do what the ACLs allow."
                    type: "boolean"
                  superUserSecret:
                    description: "A Secret whose key password holds the password of\
                      \ the user super, who bypasses all ACLs and logs in by digest\
                      \ or by SASL DIGEST-MD5. A new password needs no restart."
                    type: "string"
                    x-kubernetes-validations:
                    - message: "auth.superUserSecret must be the name of a Secret\
                        \ in the Ensemble's namespace"
                      rule: "self.size() <= 253 && self.matches('^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')"
                  usersSecret:
                    description: "A Secret with the users of SASL DIGEST-MD5. Each\
                      \ key is a user name, and its value is the password. A change\
                      \ of the users needs no restart."
                    type: "string"
                    x-kubernetes-validations:
                    - message: "auth.usersSecret must be the name of a Secret in the\
                        \ Ensemble's namespace"
                      rule: "self.size() <= 253 && self.matches('^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')"
                type: "object"
              backup:
                description: "The destination and the schedule of backups. Deleting\
                  \ the Ensemble deletes no backup."
                properties:
                  destination:
                    description: "Where backups are written. An EnsembleBackup can\
                      \ name another destination."
                    properties:
                      encryptionSecretName:
                        description: "A Secret whose key backup.key encrypts the backups.\
                          \ It needs at least 32 characters. Keep a copy outside the\
                          \ cluster, because no backup can be read without it."
                        type: "string"
                      pvc:
                        description: "A folder on a PVC, which is lost with its namespace."
                        properties:
                          claimName:
                            description: "The name of the PVC. The operator neither\
                              \ creates nor deletes it."
                            type: "string"
                          path:
                            description: "The folder on the volume. If omitted, its\
                              \ root."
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
                            description: "A Secret whose key ca.crt holds the CA of\
                              \ the S3 server."
                            type: "string"
                          credentialsSecretName:
                            description: "A Secret with the keys AWS_ACCESS_KEY_ID\
                              \ and AWS_SECRET_ACCESS_KEY. If omitted, the Job uses\
                              \ the AWS SDK's default credential chain, such as its\
                              \ ServiceAccount's web identity."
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
                            description: "The folder in the bucket. If omitted, the\
                              \ top of the bucket."
                            type: "string"
                          region:
                            description: "The region of the bucket."
                            type: "string"
                        required:
                        - "bucket"
                        type: "object"
                      serviceAccountName:
                        description: "The ServiceAccount of the Jobs, for a cloud's\
                          \ workload identity."
                        type: "string"
                    type: "object"
                    x-kubernetes-validations:
                    - message: "the storage of backups must have exactly one of s3\
                        \ and pvc"
                      rule: "has(self.s3) != has(self.pvc)"
                  keep:
                    default: 7
                    description: "How many scheduled backups to keep. Older ones are\
                      \ deleted after each new one has been verified. Backups on request\
                      \ are never deleted. Default: 7."
                    maximum: 1000.0
                    minimum: 1.0
                    type: "integer"
                  maxAgeHours:
                    default: 26
                    description: "The age of the last good backup at which the alert\
                      \ QuorateBackupTooOld fires. It applies only with a schedule.\
                      \ Default: 26."
                    maximum: 8784.0
                    minimum: 1.0
                    type: "integer"
                  schedule:
                    description: "When to take a backup, in the syntax of a CronJob.\
                      \ If omitted, backups are taken only on request."
                    pattern: "^ *(@[a-z]+( [0-9a-z]+)?|[^ ]+( +[^ ]+){4}) *$"
                    type: "string"
                  timeZone:
                    description: "The time zone of the schedule, such as Europe/Berlin.\
                      \ If omitted, UTC."
                    type: "string"
                required:
                - "destination"
                type: "object"
              bootstrap:
                description: "The data with which a new ensemble starts. It has no\
                  \ effect once the ensemble has PVCs."
                properties:
                  fromBackup:
                    description: "Restores a backup into the first member, from which\
                      \ the others copy it."
                    properties:
                      file:
                        description: "The backup's file, relative to the source's\
                          \ folder. It is status.file of an EnsembleBackup."
                        pattern: "^[^/].*[^/]$"
                        type: "string"
                      source:
                        description: "Where the backup is kept, as in the destination\
                          \ that it was written to."
                        properties:
                          encryptionSecretName:
                            description: "A Secret whose key backup.key encrypts the\
                              \ backups. It needs at least 32 characters. Keep a copy\
                              \ outside the cluster, because no backup can be read\
                              \ without it."
                            type: "string"
                          pvc:
                            description: "A folder on a PVC, which is lost with its\
                              \ namespace."
                            properties:
                              claimName:
                                description: "The name of the PVC. The operator neither\
                                  \ creates nor deletes it."
                                type: "string"
                              path:
                                description: "The folder on the volume. If omitted,\
                                  \ its root."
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
                                description: "A Secret whose key ca.crt holds the\
                                  \ CA of the S3 server."
                                type: "string"
                              credentialsSecretName:
                                description: "A Secret with the keys AWS_ACCESS_KEY_ID\
                                  \ and AWS_SECRET_ACCESS_KEY. If omitted, the Job\
                                  \ uses the AWS SDK's default credential chain, such\
                                  \ as its ServiceAccount's web identity."
                                type: "string"
                              endpoint:
                                description: "The URL of the S3 server. If omitted,\
                                  \ Amazon S3."
                                pattern: "^https?://.+"
                                type: "string"
                              pathStyle:
                                description: "Puts the bucket into the URL's path\
                                  \ instead of its host name, as most other S3 servers\
                                  \ need."
                                type: "boolean"
                              prefix:
                                description: "The folder in the bucket. If omitted,\
                                  \ the top of the bucket."
                                type: "string"
                              region:
                                description: "The region of the bucket."
                                type: "string"
                            required:
                            - "bucket"
                            type: "object"
                          serviceAccountName:
                            description: "The ServiceAccount of the Jobs, for a cloud's\
                              \ workload identity."
                            type: "string"
                        type: "object"
                        x-kubernetes-validations:
                        - message: "the storage of backups must have exactly one of\
                            \ s3 and pvc"
                          rule: "has(self.s3) != has(self.pvc)"
                    required:
                    - "file"
                    - "source"
                    type: "object"
                type: "object"
              commonAnnotations:
                additionalProperties:
                  type: "string"
                description: "Annotations for every object of the ensemble, including\
                  \ Pods and PVCs. A change restarts no member."
                type: "object"
              commonLabels:
                additionalProperties:
                  type: "string"
                description: "Labels for every object of the ensemble, including Pods\
                  \ and PVCs. A change restarts no member."
                type: "object"
              config:
                additionalProperties:
                  maxLength: 1024
                  type: "string"
                description: "Server settings by their names in zoo.cfg. Every setting\
                  \ is allowed, except for files, ports, addresses, secrets and those\
                  \ that the operator manages. Values are strings, so quote numbers\
                  \ and booleans. Running members apply maxClientCnxns, snapCount,\
                  \ 4lw.commands.whitelist, quorate.logLevel, quorate.onDivergence\
                  \ and quorate.slowRequestMs immediately. Changing any other setting\
                  \ causes a rolling restart."
                maxProperties: 128
                type: "object"
                x-kubernetes-validations:
                - message: "config must contain only supported settings: 4lw.commands.whitelist,\
                    \ DigestAuthenticationProvider.digestAlg, DigestAuthenticationProvider.enabled,\
                    \ X509AuthenticationProvider.superUser, allowSaslFailedClients,\
                    \ audit.enable, autopurge.purgeInterval, autopurge.snapRetainCount,\
                    \ enforceQuota, ensembleAuthName, extendedTypesEnabled, globalOutstandingLimit,\
                    \ initLimit, jute.maxbuffer, kerberos.removeHostFromPrincipal,\
                    \ kerberos.removeRealmFromPrincipal, letAnySaslUserDoX, maxClientCnxns,\
                    \ maxCnxns, maxSessionTimeout, minSessionTimeout, quorate.adminDetails,\
                    \ quorate.clientQueueBytesLimit, quorate.clientQueueLimit, quorate.connectionOutstandingLimit,\
                    \ quorate.containerCheckMs, quorate.diskReserveBytes, quorate.drainMs,\
                    \ quorate.handshakeTimeoutMs, quorate.logFormat, quorate.logLevel,\
                    \ quorate.logRetentionMinutes, quorate.networkThreads, quorate.noQuorumLimitMs,\
                    \ quorate.onDivergence, quorate.outstandingBytesLimit, quorate.peerQueueBytesLimit,\
                    \ quorate.peerTimeoutMs, quorate.replyBytesLimit, quorate.sessionWatchBytesLimit,\
                    \ quorate.slowClientTimeoutMs, quorate.slowRequestMs, quorate.treeBytesLimit,\
                    \ quorate.unappliedLimit, quorate.unreadBytesLimit, quorate.watchBytesLimit,\
                    \ readonlymode.enabled, security.auth_to_local, skipACL, snapCount,\
                    \ snapSizeLimitInKb, ssl.ciphersuites, ssl.enabledProtocols, ssl.protocol,\
                    \ ssl.quorum.ciphersuites, ssl.quorum.enabledProtocols, ssl.quorum.protocol,\
                    \ superUser, syncLimit, tickTime, znode.container.checkIntervalMs,\
                    \ znode.container.maxNeverUsedIntervalMs, znode.container.maxPerMinute"
                  rule: "self.all(key, key in ['4lw.commands.whitelist', 'DigestAuthenticationProvider.digestAlg',\
                    \ 'DigestAuthenticationProvider.enabled', 'X509AuthenticationProvider.superUser',\
                    \ 'allowSaslFailedClients', 'audit.enable', 'autopurge.purgeInterval',\
                    \ 'autopurge.snapRetainCount', 'enforceQuota', 'ensembleAuthName',\
                    \ 'extendedTypesEnabled', 'globalOutstandingLimit', 'initLimit',\
                    \ 'jute.maxbuffer', 'kerberos.removeHostFromPrincipal', 'kerberos.removeRealmFromPrincipal',\
                    \ 'letAnySaslUserDoX', 'maxClientCnxns', 'maxCnxns', 'maxSessionTimeout',\
                    \ 'minSessionTimeout', 'quorate.adminDetails', 'quorate.clientQueueBytesLimit',\
                    \ 'quorate.clientQueueLimit', 'quorate.connectionOutstandingLimit',\
                    \ 'quorate.containerCheckMs', 'quorate.diskReserveBytes', 'quorate.drainMs',\
                    \ 'quorate.handshakeTimeoutMs', 'quorate.logFormat', 'quorate.logLevel',\
                    \ 'quorate.logRetentionMinutes', 'quorate.networkThreads', 'quorate.noQuorumLimitMs',\
                    \ 'quorate.onDivergence', 'quorate.outstandingBytesLimit', 'quorate.peerQueueBytesLimit',\
                    \ 'quorate.peerTimeoutMs', 'quorate.replyBytesLimit', 'quorate.sessionWatchBytesLimit',\
                    \ 'quorate.slowClientTimeoutMs', 'quorate.slowRequestMs', 'quorate.treeBytesLimit',\
                    \ 'quorate.unappliedLimit', 'quorate.unreadBytesLimit', 'quorate.watchBytesLimit',\
                    \ 'readonlymode.enabled', 'security.auth_to_local', 'skipACL',\
                    \ 'snapCount', 'snapSizeLimitInKb', 'ssl.ciphersuites', 'ssl.enabledProtocols',\
                    \ 'ssl.protocol', 'ssl.quorum.ciphersuites', 'ssl.quorum.enabledProtocols',\
                    \ 'ssl.quorum.protocol', 'superUser', 'syncLimit', 'tickTime',\
                    \ 'znode.container.checkIntervalMs', 'znode.container.maxNeverUsedIntervalMs',\
                    \ 'znode.container.maxPerMinute'])"
                - message: "config values must be quoted numbers, except for 4lw.commands.whitelist,\
                    \ DigestAuthenticationProvider.digestAlg, DigestAuthenticationProvider.enabled,\
                    \ X509AuthenticationProvider.superUser, allowSaslFailedClients,\
                    \ audit.enable, enforceQuota, ensembleAuthName, extendedTypesEnabled,\
                    \ kerberos.removeHostFromPrincipal, kerberos.removeRealmFromPrincipal,\
                    \ letAnySaslUserDoX, quorate.adminDetails, quorate.logFormat,\
                    \ quorate.logLevel, quorate.onDivergence, readonlymode.enabled,\
                    \ security.auth_to_local, skipACL, ssl.ciphersuites, ssl.enabledProtocols,\
                    \ ssl.protocol, ssl.quorum.ciphersuites, ssl.quorum.enabledProtocols,\
                    \ ssl.quorum.protocol, superUser"
                  rule: "self.all(key, key in ['4lw.commands.whitelist', 'DigestAuthenticationProvider.digestAlg',\
                    \ 'DigestAuthenticationProvider.enabled', 'X509AuthenticationProvider.superUser',\
                    \ 'allowSaslFailedClients', 'audit.enable', 'enforceQuota', 'ensembleAuthName',\
                    \ 'extendedTypesEnabled', 'kerberos.removeHostFromPrincipal',\
                    \ 'kerberos.removeRealmFromPrincipal', 'letAnySaslUserDoX', 'quorate.adminDetails',\
                    \ 'quorate.logFormat', 'quorate.logLevel', 'quorate.onDivergence',\
                    \ 'readonlymode.enabled', 'security.auth_to_local', 'skipACL',\
                    \ 'ssl.ciphersuites', 'ssl.enabledProtocols', 'ssl.protocol',\
                    \ 'ssl.quorum.ciphersuites', 'ssl.quorum.enabledProtocols', 'ssl.quorum.protocol',\
                    \ 'superUser'] || self[key].matches('^(-1|[0-9]{1,19})$'))"
                - message: "config.minSessionTimeout must not be greater than config.maxSessionTimeout"
                  rule: "!['minSessionTimeout', 'maxSessionTimeout'].all(key, key\
                    \ in self && self[key].matches('^[1-9][0-9]{0,9}$')) || self['minSessionTimeout'].size()\
                    \ < self['maxSessionTimeout'].size() || (self['minSessionTimeout'].size()\
                    \ == self['maxSessionTimeout'].size() && self['minSessionTimeout']\
                    \ <= self['maxSessionTimeout'])"
              heal:
                default: {}
                description: "Automatic replacement of lost members."
                properties:
                  replaceAfterSeconds:
                    description: "How long a lost member may be down before the operator\
                      \ replaces it. A member is lost if it is not serving and cannot\
                      \ come back by itself: its node or volume is gone, its data\
                      \ is damaged, or it cannot reach the other members. The replacement\
                      \ gets a new id and an empty volume, and synchronizes from the\
                      \ ensemble. If omitted, members are replaced only if their PVC\
                      \ is deleted, or on request with the annotation quorate.dev/replace."
                    type: "integer"
                    x-kubernetes-validations:
                    - message: "heal.replaceAfterSeconds must be from 60 to 31536000,\
                        \ because most lost members come back within minutes"
                      rule: "self >= 60 && self <= 31536000"
                type: "object"
              hibernated:
                description: "Stops all members and keeps their data. Set it to false\
                  \ or remove it to start them again."
                type: "boolean"
              image:
                description: "The members' container image, as REGISTRY/ensemble:VERSION.\
                  \ If omitted, a new ensemble gets the server image of the operator's\
                  \ release, and an existing one keeps the image that its members\
                  \ last ran. An operator upgrade never changes it: set this field\
                  \ or rolloutName to upgrade the members."
                type: "string"
                x-kubernetes-validations:
                - message: "image must name a container image of at most 1024 characters,\
                    \ as REGISTRY/ensemble:VERSION"
                  rule: "self.size() > 0 && self.size() <= 1024"
              jvm:
                description: "The heap size and other options of the members' JVM."
                properties:
                  heapPercent:
                    description: "The maximum heap, as a percentage of the memory\
                      \ limit. Network and disk buffers live outside the heap, so\
                      \ leave memory for them. If omitted, the member derives it from\
                      \ the limit."
                    maximum: 80.0
                    minimum: 10.0
                    type: "integer"
                  options:
                    description: "JVM options, one in each item, for example -XX:MaxGCPauseMillis=10.\
                      \ They override the image's options and heapPercent."
                    items:
                      type: "string"
                    type: "array"
                type: "object"
              levelSettleSeconds:
                default: 3600
                description: "How long all members must serve on a new release before\
                  \ its feature level is activated. Until then you can roll back to\
                  \ the previous image. Activation cannot be undone. Default: 3600."
                type: "integer"
                x-kubernetes-validations:
                - message: "levelSettleSeconds must be from 0 to 31536000 (one year)"
                  rule: "self >= 0 && self <= 31536000"
              maintenance:
                description: "When the operator may restart or replace serving members\
                  \ and expand volumes. If omitted, it may do so at any time. Scaling\
                  \ and the recovery of lost members never wait for a window."
                properties:
                  timeZone:
                    default: "UTC"
                    description: "The time zone of the windows, for example Europe/Berlin.\
                      \ Default: UTC."
                    maxLength: 64
                    type: "string"
                  windows:
                    description: "The maintenance windows. A step that starts in a\
                      \ window may finish after it. The remaining steps wait for the\
                      \ next window."
                    items:
                      properties:
                        days:
                          description: "The days on which the window starts. If omitted,\
                            \ it starts every day."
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
                          description: "The length of the window in minutes."
                          type: "integer"
                          x-kubernetes-validations:
                          - message: "durationMinutes must be from 1 to 10080 (one\
                              \ week)"
                            rule: "self >= 1 && self <= 10080"
                        start:
                          description: "The start time as HH:MM, for example 02:00."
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
                description: "The maximum number of voters. Additional members are\
                  \ observers. The limit is 7, because each write waits for a majority\
                  \ of the voters. An even number is rounded down to an odd one. Default:\
                  \ 7."
                type: "integer"
                x-kubernetes-validations:
                - message: "maxVoters must be from 1 to 7, because each write waits\
                    \ for a majority of the voters"
                  rule: "self >= 1 && self <= 7"
              networkPolicy:
                description: "Creates a NetworkPolicy that blocks all connections\
                  \ to the members except the listed ones and those that the ensemble\
                  \ itself needs. If omitted, a new Ensemble admits clients from its\
                  \ own namespace and its tenants'. See status.access."
                properties:
                  admin:
                    description: "The sources that may connect to the admin port,\
                      \ such as Prometheus. The operator and the backup Jobs always\
                      \ may."
                    items:
                      properties:
                        ipBlock:
                          description: "Selects source addresses."
                          properties:
                            cidr:
                              description: "An address range, such as 10.0.0.0/8."
                              type: "string"
                            except:
                              description: "Ranges within cidr that are not selected."
                              items:
                                type: "string"
                              type: "array"
                          type: "object"
                        namespaceSelector:
                          description: "Selects namespaces. An empty selector ({})\
                            \ matches all namespaces."
                          properties:
                            matchExpressions:
                              description: "Requirements on labels, all of which must\
                                \ match."
                              items:
                                properties:
                                  key:
                                    description: "The label key."
                                    type: "string"
                                  operator:
                                    description: "The comparison: In, NotIn, Exists\
                                      \ or DoesNotExist, and for nodes also Gt or\
                                      \ Lt."
                                    type: "string"
                                  values:
                                    description: "The values to compare with: at least\
                                      \ one for In and NotIn, none for Exists and\
                                      \ DoesNotExist, and one integer for Gt and Lt."
                                    items:
                                      type: "string"
                                    type: "array"
                                type: "object"
                              type: "array"
                            matchLabels:
                              additionalProperties:
                                type: "string"
                              description: "Labels that must all be present with these\
                                \ values."
                              type: "object"
                          type: "object"
                        podSelector:
                          description: "Selects Pods in the Ensemble's namespace,\
                            \ or in the namespaces that namespaceSelector selects."
                          properties:
                            matchExpressions:
                              description: "Requirements on labels, all of which must\
                                \ match."
                              items:
                                properties:
                                  key:
                                    description: "The label key."
                                    type: "string"
                                  operator:
                                    description: "The comparison: In, NotIn, Exists\
                                      \ or DoesNotExist, and for nodes also Gt or\
                                      \ Lt."
                                    type: "string"
                                  values:
                                    description: "The values to compare with: at least\
                                      \ one for In and NotIn, none for Exists and\
                                      \ DoesNotExist, and one integer for Gt and Lt."
                                    items:
                                      type: "string"
                                    type: "array"
                                type: "object"
                              type: "array"
                            matchLabels:
                              additionalProperties:
                                type: "string"
                              description: "Labels that must all be present with these\
                                \ values."
                              type: "object"
                          type: "object"
                      type: "object"
                    type: "array"
                  clients:
                    description: "The sources that may connect to the client port,\
                      \ as in the from list of a NetworkPolicy. The namespaces in\
                      \ spec.tenants always may. No other client can connect."
                    items:
                      properties:
                        ipBlock:
                          description: "Selects source addresses."
                          properties:
                            cidr:
                              description: "An address range, such as 10.0.0.0/8."
                              type: "string"
                            except:
                              description: "Ranges within cidr that are not selected."
                              items:
                                type: "string"
                              type: "array"
                          type: "object"
                        namespaceSelector:
                          description: "Selects namespaces. An empty selector ({})\
                            \ matches all namespaces."
                          properties:
                            matchExpressions:
                              description: "Requirements on labels, all of which must\
                                \ match."
                              items:
                                properties:
                                  key:
                                    description: "The label key."
                                    type: "string"
                                  operator:
                                    description: "The comparison: In, NotIn, Exists\
                                      \ or DoesNotExist, and for nodes also Gt or\
                                      \ Lt."
                                    type: "string"
                                  values:
                                    description: "The values to compare with: at least\
                                      \ one for In and NotIn, none for Exists and\
                                      \ DoesNotExist, and one integer for Gt and Lt."
                                    items:
                                      type: "string"
                                    type: "array"
                                type: "object"
                              type: "array"
                            matchLabels:
                              additionalProperties:
                                type: "string"
                              description: "Labels that must all be present with these\
                                \ values."
                              type: "object"
                          type: "object"
                        podSelector:
                          description: "Selects Pods in the Ensemble's namespace,\
                            \ or in the namespaces that namespaceSelector selects."
                          properties:
                            matchExpressions:
                              description: "Requirements on labels, all of which must\
                                \ match."
                              items:
                                properties:
                                  key:
                                    description: "The label key."
                                    type: "string"
                                  operator:
                                    description: "The comparison: In, NotIn, Exists\
                                      \ or DoesNotExist, and for nodes also Gt or\
                                      \ Lt."
                                    type: "string"
                                  values:
                                    description: "The values to compare with: at least\
                                      \ one for In and NotIn, none for Exists and\
                                      \ DoesNotExist, and one integer for Gt and Lt."
                                    items:
                                      type: "string"
                                    type: "array"
                                type: "object"
                              type: "array"
                            matchLabels:
                              additionalProperties:
                                type: "string"
                              description: "Labels that must all be present with these\
                                \ values."
                              type: "object"
                          type: "object"
                      type: "object"
                    type: "array"
                type: "object"
              paused:
                default: false
                description: "Stops the operator from adding, removing or restarting\
                  \ members to apply a spec change. A change in progress stays where\
                  \ it is. Lost members are still restarted. Default: false."
                type: "boolean"
              podTemplate:
                description: "Additional metadata, scheduling, security settings and\
                  \ containers for the member Pods."
                properties:
                  affinity:
                    description: "The Pods' spec.affinity."
                    properties:
                      nodeAffinity:
                        description: "Rules for the nodes on which the Pods are scheduled."
                        properties:
                          preferredDuringSchedulingIgnoredDuringExecution:
                            description: "Preferred rules. The scheduler favors the\
                              \ node with the highest total weight. Running Pods are\
                              \ not moved."
                            items:
                              properties:
                                preference:
                                  description: "Selects the preferred nodes."
                                  properties:
                                    matchExpressions:
                                      description: "Requirements on labels, all of\
                                        \ which must match."
                                      items:
                                        properties:
                                          key:
                                            description: "The label key."
                                            type: "string"
                                          operator:
                                            description: "The comparison: In, NotIn,\
                                              \ Exists or DoesNotExist, and for nodes\
                                              \ also Gt or Lt."
                                            type: "string"
                                          values:
                                            description: "The values to compare with:\
                                              \ at least one for In and NotIn, none\
                                              \ for Exists and DoesNotExist, and one\
                                              \ integer for Gt and Lt."
                                            items:
                                              type: "string"
                                            type: "array"
                                        type: "object"
                                      type: "array"
                                    matchFields:
                                      description: "Requirements on node fields, all\
                                        \ of which must match."
                                      items:
                                        properties:
                                          key:
                                            description: "The field, such as metadata.name."
                                            type: "string"
                                          operator:
                                            description: "The comparison: In, NotIn,\
                                              \ Exists or DoesNotExist, and for nodes\
                                              \ also Gt or Lt."
                                            type: "string"
                                          values:
                                            description: "The values to compare with:\
                                              \ at least one for In and NotIn, none\
                                              \ for Exists and DoesNotExist, and one\
                                              \ integer for Gt and Lt."
                                            items:
                                              type: "string"
                                            type: "array"
                                        type: "object"
                                      type: "array"
                                  type: "object"
                                weight:
                                  description: "The weight of the rule when nodes\
                                    \ are compared, from 1 to 100."
                                  maximum: 2147483647
                                  minimum: -2147483648
                                  type: "integer"
                              type: "object"
                            type: "array"
                          requiredDuringSchedulingIgnoredDuringExecution:
                            description: "Rules that a node must satisfy for the Pod\
                              \ to be scheduled on it. Running Pods are not moved."
                            properties:
                              nodeSelectorTerms:
                                description: "Node selector terms, at least one of\
                                  \ which must match."
                                items:
                                  properties:
                                    matchExpressions:
                                      description: "Requirements on labels, all of\
                                        \ which must match."
                                      items:
                                        properties:
                                          key:
                                            description: "The label key."
                                            type: "string"
                                          operator:
                                            description: "The comparison: In, NotIn,\
                                              \ Exists or DoesNotExist, and for nodes\
                                              \ also Gt or Lt."
                                            type: "string"
                                          values:
                                            description: "The values to compare with:\
                                              \ at least one for In and NotIn, none\
                                              \ for Exists and DoesNotExist, and one\
                                              \ integer for Gt and Lt."
                                            items:
                                              type: "string"
                                            type: "array"
                                        type: "object"
                                      type: "array"
                                    matchFields:
                                      description: "Requirements on node fields, all\
                                        \ of which must match."
                                      items:
                                        properties:
                                          key:
                                            description: "The field, such as metadata.name."
                                            type: "string"
                                          operator:
                                            description: "The comparison: In, NotIn,\
                                              \ Exists or DoesNotExist, and for nodes\
                                              \ also Gt or Lt."
                                            type: "string"
                                          values:
                                            description: "The values to compare with:\
                                              \ at least one for In and NotIn, none\
                                              \ for Exists and DoesNotExist, and one\
                                              \ integer for Gt and Lt."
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
                        description: "Rules for scheduling the Pods close to other\
                          \ Pods."
                        properties:
                          preferredDuringSchedulingIgnoredDuringExecution:
                            description: "Preferred rules. The scheduler favors the\
                              \ node with the highest total weight. Running Pods are\
                              \ not moved."
                            items:
                              properties:
                                podAffinityTerm:
                                  description: "Selects the other Pods and the topology\
                                    \ domain."
                                  properties:
                                    labelSelector:
                                      description: "Selects the other Pods. If omitted,\
                                        \ no Pod matches."
                                      properties:
                                        matchExpressions:
                                          description: "Requirements on labels, all\
                                            \ of which must match."
                                          items:
                                            properties:
                                              key:
                                                description: "The label key."
                                                type: "string"
                                              operator:
                                                description: "The comparison: In,\
                                                  \ NotIn, Exists or DoesNotExist,\
                                                  \ and for nodes also Gt or Lt."
                                                type: "string"
                                              values:
                                                description: "The values to compare\
                                                  \ with: at least one for In and\
                                                  \ NotIn, none for Exists and DoesNotExist,\
                                                  \ and one integer for Gt and Lt."
                                                items:
                                                  type: "string"
                                                type: "array"
                                            type: "object"
                                          type: "array"
                                        matchLabels:
                                          additionalProperties:
                                            type: "string"
                                          description: "Labels that must all be present\
                                            \ with these values."
                                          type: "object"
                                      type: "object"
                                    matchLabelKeys:
                                      description: "Label keys whose values must equal\
                                        \ those of the Pod being scheduled."
                                      items:
                                        type: "string"
                                      type: "array"
                                    mismatchLabelKeys:
                                      description: "Label keys whose values must differ\
                                        \ from those of the Pod being scheduled."
                                      items:
                                        type: "string"
                                      type: "array"
                                    namespaceSelector:
                                      description: "Selects namespaces in addition\
                                        \ to those in namespaces. An empty selector\
                                        \ ({}) matches all."
                                      properties:
                                        matchExpressions:
                                          description: "Requirements on labels, all\
                                            \ of which must match."
                                          items:
                                            properties:
                                              key:
                                                description: "The label key."
                                                type: "string"
                                              operator:
                                                description: "The comparison: In,\
                                                  \ NotIn, Exists or DoesNotExist,\
                                                  \ and for nodes also Gt or Lt."
                                                type: "string"
                                              values:
                                                description: "The values to compare\
                                                  \ with: at least one for In and\
                                                  \ NotIn, none for Exists and DoesNotExist,\
                                                  \ and one integer for Gt and Lt."
                                                items:
                                                  type: "string"
                                                type: "array"
                                            type: "object"
                                          type: "array"
                                        matchLabels:
                                          additionalProperties:
                                            type: "string"
                                          description: "Labels that must all be present\
                                            \ with these values."
                                          type: "object"
                                      type: "object"
                                    namespaces:
                                      description: "The namespaces to search. If this\
                                        \ and namespaceSelector are omitted, it is\
                                        \ the Ensemble's namespace."
                                      items:
                                        type: "string"
                                      type: "array"
                                    topologyKey:
                                      description: "The node label that defines a\
                                        \ topology domain, such as kubernetes.io/hostname\
                                        \ or topology.kubernetes.io/zone."
                                      type: "string"
                                  type: "object"
                                weight:
                                  description: "The weight of the rule when nodes\
                                    \ are compared, from 1 to 100."
                                  maximum: 2147483647
                                  minimum: -2147483648
                                  type: "integer"
                              type: "object"
                            type: "array"
                          requiredDuringSchedulingIgnoredDuringExecution:
                            description: "Rules that a node must satisfy for the Pod\
                              \ to be scheduled on it. Running Pods are not moved."
                            items:
                              properties:
                                labelSelector:
                                  description: "Selects the other Pods. If omitted,\
                                    \ no Pod matches."
                                  properties:
                                    matchExpressions:
                                      description: "Requirements on labels, all of\
                                        \ which must match."
                                      items:
                                        properties:
                                          key:
                                            description: "The label key."
                                            type: "string"
                                          operator:
                                            description: "The comparison: In, NotIn,\
                                              \ Exists or DoesNotExist, and for nodes\
                                              \ also Gt or Lt."
                                            type: "string"
                                          values:
                                            description: "The values to compare with:\
                                              \ at least one for In and NotIn, none\
                                              \ for Exists and DoesNotExist, and one\
                                              \ integer for Gt and Lt."
                                            items:
                                              type: "string"
                                            type: "array"
                                        type: "object"
                                      type: "array"
                                    matchLabels:
                                      additionalProperties:
                                        type: "string"
                                      description: "Labels that must all be present\
                                        \ with these values."
                                      type: "object"
                                  type: "object"
                                matchLabelKeys:
                                  description: "Label keys whose values must equal\
                                    \ those of the Pod being scheduled."
                                  items:
                                    type: "string"
                                  type: "array"
                                mismatchLabelKeys:
                                  description: "Label keys whose values must differ\
                                    \ from those of the Pod being scheduled."
                                  items:
                                    type: "string"
                                  type: "array"
                                namespaceSelector:
                                  description: "Selects namespaces in addition to\
                                    \ those in namespaces. An empty selector ({})\
                                    \ matches all."
                                  properties:
                                    matchExpressions:
                                      description: "Requirements on labels, all of\
                                        \ which must match."
                                      items:
                                        properties:
                                          key:
                                            description: "The label key."
                                            type: "string"
                                          operator:
                                            description: "The comparison: In, NotIn,\
                                              \ Exists or DoesNotExist, and for nodes\
                                              \ also Gt or Lt."
                                            type: "string"
                                          values:
                                            description: "The values to compare with:\
                                              \ at least one for In and NotIn, none\
                                              \ for Exists and DoesNotExist, and one\
                                              \ integer for Gt and Lt."
                                            items:
                                              type: "string"
                                            type: "array"
                                        type: "object"
                                      type: "array"
                                    matchLabels:
                                      additionalProperties:
                                        type: "string"
                                      description: "Labels that must all be present\
                                        \ with these values."
                                      type: "object"
                                  type: "object"
                                namespaces:
                                  description: "The namespaces to search. If this\
                                    \ and namespaceSelector are omitted, it is the\
                                    \ Ensemble's namespace."
                                  items:
                                    type: "string"
                                  type: "array"
                                topologyKey:
                                  description: "The node label that defines a topology\
                                    \ domain, such as kubernetes.io/hostname or topology.kubernetes.io/zone."
                                  type: "string"
                              type: "object"
                            type: "array"
                        type: "object"
                      podAntiAffinity:
                        description: "Rules for scheduling the Pods away from other\
                          \ Pods."
                        properties:
                          preferredDuringSchedulingIgnoredDuringExecution:
                            description: "Preferred rules. The scheduler favors the\
                              \ node with the highest total weight. Running Pods are\
                              \ not moved."
                            items:
                              properties:
                                podAffinityTerm:
                                  description: "Selects the other Pods and the topology\
                                    \ domain."
                                  properties:
                                    labelSelector:
                                      description: "Selects the other Pods. If omitted,\
                                        \ no Pod matches."
                                      properties:
                                        matchExpressions:
                                          description: "Requirements on labels, all\
                                            \ of which must match."
                                          items:
                                            properties:
                                              key:
                                                description: "The label key."
                                                type: "string"
                                              operator:
                                                description: "The comparison: In,\
                                                  \ NotIn, Exists or DoesNotExist,\
                                                  \ and for nodes also Gt or Lt."
                                                type: "string"
                                              values:
                                                description: "The values to compare\
                                                  \ with: at least one for In and\
                                                  \ NotIn, none for Exists and DoesNotExist,\
                                                  \ and one integer for Gt and Lt."
                                                items:
                                                  type: "string"
                                                type: "array"
                                            type: "object"
                                          type: "array"
                                        matchLabels:
                                          additionalProperties:
                                            type: "string"
                                          description: "Labels that must all be present\
                                            \ with these values."
                                          type: "object"
                                      type: "object"
                                    matchLabelKeys:
                                      description: "Label keys whose values must equal\
                                        \ those of the Pod being scheduled."
                                      items:
                                        type: "string"
                                      type: "array"
                                    mismatchLabelKeys:
                                      description: "Label keys whose values must differ\
                                        \ from those of the Pod being scheduled."
                                      items:
                                        type: "string"
                                      type: "array"
                                    namespaceSelector:
                                      description: "Selects namespaces in addition\
                                        \ to those in namespaces. An empty selector\
                                        \ ({}) matches all."
                                      properties:
                                        matchExpressions:
                                          description: "Requirements on labels, all\
                                            \ of which must match."
                                          items:
                                            properties:
                                              key:
                                                description: "The label key."
                                                type: "string"
                                              operator:
                                                description: "The comparison: In,\
                                                  \ NotIn, Exists or DoesNotExist,\
                                                  \ and for nodes also Gt or Lt."
                                                type: "string"
                                              values:
                                                description: "The values to compare\
                                                  \ with: at least one for In and\
                                                  \ NotIn, none for Exists and DoesNotExist,\
                                                  \ and one integer for Gt and Lt."
                                                items:
                                                  type: "string"
                                                type: "array"
                                            type: "object"
                                          type: "array"
                                        matchLabels:
                                          additionalProperties:
                                            type: "string"
                                          description: "Labels that must all be present\
                                            \ with these values."
                                          type: "object"
                                      type: "object"
                                    namespaces:
                                      description: "The namespaces to search. If this\
                                        \ and namespaceSelector are omitted, it is\
                                        \ the Ensemble's namespace."
                                      items:
                                        type: "string"
                                      type: "array"
                                    topologyKey:
                                      description: "The node label that defines a\
                                        \ topology domain, such as kubernetes.io/hostname\
                                        \ or topology.kubernetes.io/zone."
                                      type: "string"
                                  type: "object"
                                weight:
                                  description: "The weight of the rule when nodes\
                                    \ are compared, from 1 to 100."
                                  maximum: 2147483647
                                  minimum: -2147483648
                                  type: "integer"
                              type: "object"
                            type: "array"
                          requiredDuringSchedulingIgnoredDuringExecution:
                            description: "Rules that a node must satisfy for the Pod\
                              \ to be scheduled on it. Running Pods are not moved."
                            items:
                              properties:
                                labelSelector:
                                  description: "Selects the other Pods. If omitted,\
                                    \ no Pod matches."
                                  properties:
                                    matchExpressions:
                                      description: "Requirements on labels, all of\
                                        \ which must match."
                                      items:
                                        properties:
                                          key:
                                            description: "The label key."
                                            type: "string"
                                          operator:
                                            description: "The comparison: In, NotIn,\
                                              \ Exists or DoesNotExist, and for nodes\
                                              \ also Gt or Lt."
                                            type: "string"
                                          values:
                                            description: "The values to compare with:\
                                              \ at least one for In and NotIn, none\
                                              \ for Exists and DoesNotExist, and one\
                                              \ integer for Gt and Lt."
                                            items:
                                              type: "string"
                                            type: "array"
                                        type: "object"
                                      type: "array"
                                    matchLabels:
                                      additionalProperties:
                                        type: "string"
                                      description: "Labels that must all be present\
                                        \ with these values."
                                      type: "object"
                                  type: "object"
                                matchLabelKeys:
                                  description: "Label keys whose values must equal\
                                    \ those of the Pod being scheduled."
                                  items:
                                    type: "string"
                                  type: "array"
                                mismatchLabelKeys:
                                  description: "Label keys whose values must differ\
                                    \ from those of the Pod being scheduled."
                                  items:
                                    type: "string"
                                  type: "array"
                                namespaceSelector:
                                  description: "Selects namespaces in addition to\
                                    \ those in namespaces. An empty selector ({})\
                                    \ matches all."
                                  properties:
                                    matchExpressions:
                                      description: "Requirements on labels, all of\
                                        \ which must match."
                                      items:
                                        properties:
                                          key:
                                            description: "The label key."
                                            type: "string"
                                          operator:
                                            description: "The comparison: In, NotIn,\
                                              \ Exists or DoesNotExist, and for nodes\
                                              \ also Gt or Lt."
                                            type: "string"
                                          values:
                                            description: "The values to compare with:\
                                              \ at least one for In and NotIn, none\
                                              \ for Exists and DoesNotExist, and one\
                                              \ integer for Gt and Lt."
                                            items:
                                              type: "string"
                                            type: "array"
                                        type: "object"
                                      type: "array"
                                    matchLabels:
                                      additionalProperties:
                                        type: "string"
                                      description: "Labels that must all be present\
                                        \ with these values."
                                      type: "object"
                                  type: "object"
                                namespaces:
                                  description: "The namespaces to search. If this\
                                    \ and namespaceSelector are omitted, it is the\
                                    \ Ensemble's namespace."
                                  items:
                                    type: "string"
                                  type: "array"
                                topologyKey:
                                  description: "The node label that defines a topology\
                                    \ domain, such as kubernetes.io/hostname or topology.kubernetes.io/zone."
                                  type: "string"
                              type: "object"
                            type: "array"
                        type: "object"
                    type: "object"
                  annotations:
                    additionalProperties:
                      type: "string"
                    description: "Additional annotations for the Pods."
                    type: "object"
                  automountServiceAccountToken:
                    description: "Whether the ServiceAccount's token is mounted, for\
                      \ sidecars that need it. If omitted, it is not."
                    type: "boolean"
                  containerSecurityContext:
                    description: "The member container's securityContext, merged with\
                      \ the operator's default. The default drops all capabilities,\
                      \ forbids privilege escalation and makes the root file system\
                      \ read-only."
                    type: "object"
                    x-kubernetes-preserve-unknown-fields: true
                  dnsConfig:
                    description: "The Pods' spec.dnsConfig."
                    type: "object"
                    x-kubernetes-preserve-unknown-fields: true
                  dnsPolicy:
                    description: "The Pods' spec.dnsPolicy. Members must still resolve\
                      \ the cluster's Service names."
                    type: "string"
                  env:
                    description: "Additional environment variables for the member\
                      \ container. Names that start with QUORATE_ are reserved."
                    items:
                      type: "object"
                      x-kubernetes-preserve-unknown-fields: true
                    type: "array"
                  envFrom:
                    description: "ConfigMaps and Secrets whose keys become environment\
                      \ variables of the member container."
                    items:
                      type: "object"
                      x-kubernetes-preserve-unknown-fields: true
                    type: "array"
                  hostAliases:
                    description: "The Pods' spec.hostAliases."
                    items:
                      type: "object"
                      x-kubernetes-preserve-unknown-fields: true
                    type: "array"
                  hostUsers:
                    description: "If false, the Pods run in a user namespace, which\
                      \ their nodes and volumes must support."
                    type: "boolean"
                  imagePullPolicy:
                    description: "Always, IfNotPresent or Never. If omitted, it is\
                      \ IfNotPresent."
                    type: "string"
                  imagePullSecrets:
                    description: "The Pods' spec.imagePullSecrets."
                    items:
                      properties:
                        name:
                          description: "The name of a Secret in the Ensemble's namespace."
                          type: "string"
                      type: "object"
                    type: "array"
                  initContainers:
                    description: "Containers that run to completion before the sidecars\
                      \ and the member start."
                    items:
                      type: "object"
                      x-kubernetes-preserve-unknown-fields: true
                    type: "array"
                  labels:
                    additionalProperties:
                      type: "string"
                    description: "Additional labels for the Pods."
                    type: "object"
                  nodeSelector:
                    additionalProperties:
                      type: "string"
                    description: "The Pods' spec.nodeSelector."
                    type: "object"
                  priorityClassName:
                    description: "The Pods' PriorityClass."
                    type: "string"
                  runtimeClassName:
                    description: "The Pods' RuntimeClass."
                    type: "string"
                  schedulerName:
                    description: "The scheduler that places the Pods. If omitted,\
                      \ it is the default scheduler."
                    type: "string"
                  securityContext:
                    description: "The Pods' spec.securityContext, merged with the\
                      \ operator's default. The default runs as user, group and fsGroup\
                      \ 10001 with the seccomp profile RuntimeDefault. An empty one\
                      \ ({}) sets nothing. If OpenShift refuses the default ids, the\
                      \ operator lets it assign them."
                    properties:
                      appArmorProfile:
                        description: "The AppArmor profile of the containers."
                        properties:
                          localhostProfile:
                            description: "The name of a profile on the node. It applies\
                              \ only to the type Localhost."
                            type: "string"
                          type:
                            description: "The kind of profile: RuntimeDefault, Localhost\
                              \ or Unconfined."
                            type: "string"
                        type: "object"
                      fsGroup:
                        description: "The id of the group that owns the volumes, so\
                          \ that the server can write to them."
                        format: "int64"
                        type: "integer"
                      fsGroupChangePolicy:
                        description: "When the ownership of a volume's files is changed:\
                          \ Always, or OnRootMismatch to change it only if the root\
                          \ directory differs. The default is Always."
                        type: "string"
                      runAsGroup:
                        description: "The group id of the server process."
                        format: "int64"
                        type: "integer"
                      runAsNonRoot:
                        description: "Whether the kubelet refuses to run the server\
                          \ as root."
                        type: "boolean"
                      runAsUser:
                        description: "The user id of the server process."
                        format: "int64"
                        type: "integer"
                      seLinuxChangePolicy:
                        description: "How volumes get their SELinux label: Recursive\
                          \ relabels every file, and MountOption uses a mount option.\
                          \ If omitted, the cluster decides."
                        type: "string"
                      seLinuxOptions:
                        description: "The SELinux context of the containers. If omitted,\
                          \ the runtime assigns one to each container."
                        properties:
                          level:
                            description: "The SELinux level."
                            type: "string"
                          role:
                            description: "The SELinux role."
                            type: "string"
                          type:
                            description: "The SELinux type."
                            type: "string"
                          user:
                            description: "The SELinux user."
                            type: "string"
                        type: "object"
                      seccompProfile:
                        description: "The seccomp profile of the containers."
                        properties:
                          localhostProfile:
                            description: "The name of a profile on the node. It applies\
                              \ only to the type Localhost."
                            type: "string"
                          type:
                            description: "The kind of profile: RuntimeDefault, Localhost\
                              \ or Unconfined."
                            type: "string"
                        type: "object"
                      supplementalGroups:
                        description: "Additional group ids of the server process."
                        items:
                          format: "int64"
                          type: "integer"
                        type: "array"
                      supplementalGroupsPolicy:
                        description: "Whether groups defined in the image are added\
                          \ (Merge) or not (Strict). The default is Merge."
                        type: "string"
                      sysctls:
                        description: "Kernel parameters for the Pod."
                        items:
                          properties:
                            name:
                              description: "The name of the parameter."
                              type: "string"
                            value:
                              description: "The value of the parameter."
                              type: "string"
                          type: "object"
                        type: "array"
                      windowsOptions:
                        description: "Settings for Windows nodes, which the server\
                          \ does not support."
                        properties:
                          gmsaCredentialSpec:
                            description: "The credential spec of a group managed service\
                              \ account."
                            type: "string"
                          gmsaCredentialSpecName:
                            description: "The name of the credential spec."
                            type: "string"
                          hostProcess:
                            description: "Whether the container runs as a host process."
                            type: "boolean"
                          runAsUserName:
                            description: "The Windows user name of the container's\
                              \ process."
                            type: "string"
                        type: "object"
                    type: "object"
                  serviceAccountName:
                    description: "An existing ServiceAccount for the Pods. If omitted,\
                      \ they use NAME-members, which the operator creates."
                    type: "string"
                  sidecars:
                    description: "Containers that run beside the member. They are\
                      \ native sidecars: they start before the member and stop after\
                      \ it."
                    items:
                      type: "object"
                      x-kubernetes-preserve-unknown-fields: true
                    type: "array"
                  tolerations:
                    description: "The Pods' spec.tolerations."
                    items:
                      properties:
                        effect:
                          description: "The taint effect: NoSchedule, PreferNoSchedule\
                            \ or NoExecute. If omitted, all effects match."
                          type: "string"
                        key:
                          description: "The taint key. If omitted with the operator\
                            \ Exists, all taints match."
                          type: "string"
                        operator:
                          description: "Exists, or Equal to match the taint's value.\
                            \ The default is Equal."
                          type: "string"
                        tolerationSeconds:
                          description: "How many seconds a Pod stays on a node after\
                            \ it gets a NoExecute taint. If omitted, the Pod stays\
                            \ indefinitely."
                          format: "int64"
                          type: "integer"
                        value:
                          description: "The taint value. It must be empty with the\
                            \ operator Exists."
                          type: "string"
                      type: "object"
                    type: "array"
                  topologySpreadConstraints:
                    description: "The Pods' spec.topologySpreadConstraints. If omitted,\
                      \ the Pods are spread over zones and nodes where possible."
                    items:
                      properties:
                        labelSelector:
                          description: "Selects the Pods to count. If omitted, no\
                            \ Pod matches."
                          properties:
                            matchExpressions:
                              description: "Requirements on labels, all of which must\
                                \ match."
                              items:
                                properties:
                                  key:
                                    description: "The label key."
                                    type: "string"
                                  operator:
                                    description: "The comparison: In, NotIn, Exists\
                                      \ or DoesNotExist, and for nodes also Gt or\
                                      \ Lt."
                                    type: "string"
                                  values:
                                    description: "The values to compare with: at least\
                                      \ one for In and NotIn, none for Exists and\
                                      \ DoesNotExist, and one integer for Gt and Lt."
                                    items:
                                      type: "string"
                                    type: "array"
                                type: "object"
                              type: "array"
                            matchLabels:
                              additionalProperties:
                                type: "string"
                              description: "Labels that must all be present with these\
                                \ values."
                              type: "object"
                          type: "object"
                        matchLabelKeys:
                          description: "Label keys whose values must equal those of\
                            \ the Pod being scheduled."
                          items:
                            type: "string"
                          type: "array"
                        maxSkew:
                          description: "The largest allowed difference in the number\
                            \ of Pods between topology domains, at least 1."
                          maximum: 2147483647
                          minimum: -2147483648
                          type: "integer"
                        minDomains:
                          description: "The minimum number of eligible domains. With\
                            \ fewer, the global minimum of Pods counts as 0. The default\
                            \ is 1."
                          maximum: 2147483647
                          minimum: -2147483648
                          type: "integer"
                        nodeAffinityPolicy:
                          description: "Whether only nodes that match the Pod's node\
                            \ affinity and selector count: Honor or Ignore. The default\
                            \ is Honor."
                          type: "string"
                        nodeTaintsPolicy:
                          description: "Whether nodes with taints that the Pod does\
                            \ not tolerate are excluded (Honor) or included (Ignore).\
                            \ The default is Ignore."
                          type: "string"
                        topologyKey:
                          description: "The node label that defines a topology domain,\
                            \ such as kubernetes.io/hostname or topology.kubernetes.io/zone."
                          type: "string"
                        whenUnsatisfiable:
                          description: "What happens to a Pod that would violate the\
                            \ constraint: DoNotSchedule or ScheduleAnyway."
                          type: "string"
                      type: "object"
                    type: "array"
                  volumeMounts:
                    description: "Additional volume mounts for the member container."
                    items:
                      type: "object"
                      x-kubernetes-preserve-unknown-fields: true
                    type: "array"
                  volumes:
                    description: "Additional volumes for the Pods."
                    items:
                      type: "object"
                      x-kubernetes-preserve-unknown-fields: true
                    type: "array"
                type: "object"
              preferredLeaderZones:
                description: "The zones in which the leader should run, the best first.\
                  \ They are values of the Node label topology.kubernetes.io/zone.\
                  \ Once all members have served for a minute, the operator hands\
                  \ leadership over to a healthy voter in a better zone. Elections\
                  \ ignore the list, and it does not affect where Pods run. A change\
                  \ restarts no member."
                items:
                  maxLength: 63
                  pattern: "^[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?$"
                  type: "string"
                maxItems: 16
                type: "array"
              readyTimeoutSeconds:
                default: 600
                description: "How long a member may take to become Ready after a restart\
                  \ for a spec change. After this many seconds the rolling update\
                  \ is reported as halted. No other member is restarted until the\
                  \ member is Ready or the spec changes. Default: 600."
                type: "integer"
                x-kubernetes-validations:
                - message: "readyTimeoutSeconds must be from 10 to 86400: allow enough\
                    \ time for a member to replay its log and catch up"
                  rule: "self >= 10 && self <= 86400"
              rebalanceClients:
                description: "Whether the operator evens out the client connections\
                  \ after a member has restarted or joined. Members with too many\
                  \ connections close a few at a time, and those clients reconnect\
                  \ with their sessions. Leave it off for clients that give up their\
                  \ session at a disconnect, such as Vitess. A change restarts no\
                  \ member."
                type: "boolean"
              recovery:
                description: "Authorizes recovery after a majority of the voters is\
                  \ permanently lost."
                properties:
                  lostMembers:
                    description: "The ids of permanently lost members, which are the\
                      \ numbers at the end of their Pod names. The field only authorizes\
                      \ recovery, and has no effect while a quorum exists. Without\
                      \ a quorum, the surviving member with the newest data becomes\
                      \ the only voter, and new members replace the listed ones. Writes\
                      \ that only the listed members hold are lost. Ids are never\
                      \ reused, so the list can stay in the spec. Remove the id of\
                      \ any member that came back, or a later recovery may remove\
                      \ that member without confirmation."
                    items:
                      maximum: 2147483647
                      minimum: -2147483648
                      type: "integer"
                    maxItems: 99
                    type: "array"
                    x-kubernetes-validations:
                    - message: "recovery.lostMembers must contain member ids, which\
                        \ are the numbers at the end of the Pod names"
                      rule: "self.all(id, id >= 1)"
                required:
                - "lostMembers"
                type: "object"
              replicas:
                default: 3
                description: "The number of members. The largest odd number of them,\
                  \ up to maxVoters, are voters. The rest are observers, which serve\
                  \ clients but do not vote. The ensemble is available while a majority\
                  \ of the voters is up, so 3 tolerate the loss of one and 5 the loss\
                  \ of two. It can be changed at any time, also with kubectl scale.\
                  \ Default: 3."
                type: "integer"
                x-kubernetes-validations:
                - message: "replicas must be from 1 to 99: choose 3 to tolerate the\
                    \ loss of one member, or 5 to tolerate the loss of two. To stop\
                    \ all members, set hibernated: true"
                  rule: "self >= 1 && self <= 99"
              resources:
                description: "The CPU and memory of each member, as in a container.\
                  \ A resource with neither a request nor a limit gets a request of\
                  \ 100m CPU or 1Gi memory, because a busy node can otherwise stall\
                  \ or evict a member. An ensemble that an operator before 0.4.0 created\
                  \ keeps 256Mi. The default memory limit is 1Gi, or the request if\
                  \ that is higher. The member derives its heap from the limit, unless\
                  \ jvm.heapPercent is set."
                properties:
                  limits:
                    additionalProperties:
                      x-kubernetes-int-or-string: true
                    description: "The resource limits of each member, for example\
                      \ memory: 1Gi."
                    type: "object"
                    x-kubernetes-validations:
                    - message: "resources.limits.cpu must be a number of cores such\
                        \ as 500m or 2"
                      optionalOldSelf: true
                      rule: "!('cpu' in self) || (type(self['cpu']) == int ? int(self['cpu'])\
                        \ >= 0 : self['cpu'].matches('^[0-9.]+[mun]?$')) || (oldSelf.hasValue()\
                        \ && 'cpu' in oldSelf.value() && oldSelf.value()['cpu'] ==\
                        \ self['cpu'])"
                    - message: "resources.limits.memory must be a size such as 512Mi\
                        \ or 1Gi: the suffix m means thousandths of a byte, and no\
                        \ suffix means bytes"
                      optionalOldSelf: true
                      rule: "!('memory' in self) || (type(self['memory']) == int ?\
                        \ int(self['memory']) == 0 || int(self['memory']) >= 1000000\
                        \ : self['memory'].matches('^(0|[0-9.]+([MGTPE]i?|[eE][+0-9]+)|[0-9]{4,}(k|Ki)|[0-9]{7,}|[0-9]{10,}m)$'))\
                        \ || (oldSelf.hasValue() && 'memory' in oldSelf.value() &&\
                        \ oldSelf.value()['memory'] == self['memory'])"
                    - message: "resources.limits.ephemeral-storage must be a size\
                        \ such as 512Mi or 1Gi: the suffix m means thousandths of\
                        \ a byte, and no suffix means bytes"
                      optionalOldSelf: true
                      rule: "!('ephemeral-storage' in self) || (type(self['ephemeral-storage'])\
                        \ == int ? int(self['ephemeral-storage']) == 0 || int(self['ephemeral-storage'])\
                        \ >= 1000000 : self['ephemeral-storage'].matches('^(0|[0-9.]+([MGTPE]i?|[eE][+0-9]+)|[0-9]{4,}(k|Ki)|[0-9]{7,}|[0-9]{10,}m)$'))\
                        \ || (oldSelf.hasValue() && 'ephemeral-storage' in oldSelf.value()\
                        \ && oldSelf.value()['ephemeral-storage'] == self['ephemeral-storage'])"
                    - message: "resources.limits.memory must be large enough for a\
                        \ member to start: use a value such as 512Mi or 1Gi"
                      optionalOldSelf: true
                      rule: "!('memory' in self) || (type(self['memory']) == int ||\
                        \ !self['memory'].matches('^([1-9]|[1-5][0-9])Mi?$')) || (oldSelf.hasValue()\
                        \ && 'memory' in oldSelf.value() && oldSelf.value()['memory']\
                        \ == self['memory'])"
                  requests:
                    additionalProperties:
                      x-kubernetes-int-or-string: true
                    description: "The resource requests of each member, for example\
                      \ cpu: 500m and memory: 1Gi."
                    type: "object"
                    x-kubernetes-validations:
                    - message: "resources.requests.cpu must be a number of cores such\
                        \ as 500m or 2"
                      optionalOldSelf: true
                      rule: "!('cpu' in self) || (type(self['cpu']) == int ? int(self['cpu'])\
                        \ >= 0 : self['cpu'].matches('^[0-9.]+[mun]?$')) || (oldSelf.hasValue()\
                        \ && 'cpu' in oldSelf.value() && oldSelf.value()['cpu'] ==\
                        \ self['cpu'])"
                    - message: "resources.requests.memory must be a size such as 512Mi\
                        \ or 1Gi: the suffix m means thousandths of a byte, and no\
                        \ suffix means bytes"
                      optionalOldSelf: true
                      rule: "!('memory' in self) || (type(self['memory']) == int ?\
                        \ int(self['memory']) == 0 || int(self['memory']) >= 1000000\
                        \ : self['memory'].matches('^(0|[0-9.]+([MGTPE]i?|[eE][+0-9]+)|[0-9]{4,}(k|Ki)|[0-9]{7,}|[0-9]{10,}m)$'))\
                        \ || (oldSelf.hasValue() && 'memory' in oldSelf.value() &&\
                        \ oldSelf.value()['memory'] == self['memory'])"
                    - message: "resources.requests.ephemeral-storage must be a size\
                        \ such as 512Mi or 1Gi: the suffix m means thousandths of\
                        \ a byte, and no suffix means bytes"
                      optionalOldSelf: true
                      rule: "!('ephemeral-storage' in self) || (type(self['ephemeral-storage'])\
                        \ == int ? int(self['ephemeral-storage']) == 0 || int(self['ephemeral-storage'])\
                        \ >= 1000000 : self['ephemeral-storage'].matches('^(0|[0-9.]+([MGTPE]i?|[eE][+0-9]+)|[0-9]{4,}(k|Ki)|[0-9]{7,}|[0-9]{10,}m)$'))\
                        \ || (oldSelf.hasValue() && 'ephemeral-storage' in oldSelf.value()\
                        \ && oldSelf.value()['ephemeral-storage'] == self['ephemeral-storage'])"
                type: "object"
              restartedAt:
                description: "Requests a rolling restart whenever it gets a new value,\
                  \ for example the current time. Removing it restarts no member."
                maxLength: 64
                type: "string"
              restore:
                description: "Replaces all data with a backup, once. kubectl quorate\
                  \ restore sets it. The members serve until the backup is verified,\
                  \ and their PVCs are kept. All sessions expire."
                properties:
                  fromBackup:
                    description: "The backup to restore."
                    properties:
                      file:
                        description: "The backup's file, relative to the source's\
                          \ folder. It is status.file of an EnsembleBackup."
                        pattern: "^[^/].*[^/]$"
                        type: "string"
                      source:
                        description: "Where the backup is kept, as in the destination\
                          \ that it was written to."
                        properties:
                          encryptionSecretName:
                            description: "A Secret whose key backup.key encrypts the\
                              \ backups. It needs at least 32 characters. Keep a copy\
                              \ outside the cluster, because no backup can be read\
                              \ without it."
                            type: "string"
                          pvc:
                            description: "A folder on a PVC, which is lost with its\
                              \ namespace."
                            properties:
                              claimName:
                                description: "The name of the PVC. The operator neither\
                                  \ creates nor deletes it."
                                type: "string"
                              path:
                                description: "The folder on the volume. If omitted,\
                                  \ its root."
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
                                description: "A Secret whose key ca.crt holds the\
                                  \ CA of the S3 server."
                                type: "string"
                              credentialsSecretName:
                                description: "A Secret with the keys AWS_ACCESS_KEY_ID\
                                  \ and AWS_SECRET_ACCESS_KEY. If omitted, the Job\
                                  \ uses the AWS SDK's default credential chain, such\
                                  \ as its ServiceAccount's web identity."
                                type: "string"
                              endpoint:
                                description: "The URL of the S3 server. If omitted,\
                                  \ Amazon S3."
                                pattern: "^https?://.+"
                                type: "string"
                              pathStyle:
                                description: "Puts the bucket into the URL's path\
                                  \ instead of its host name, as most other S3 servers\
                                  \ need."
                                type: "boolean"
                              prefix:
                                description: "The folder in the bucket. If omitted,\
                                  \ the top of the bucket."
                                type: "string"
                              region:
                                description: "The region of the bucket."
                                type: "string"
                            required:
                            - "bucket"
                            type: "object"
                          serviceAccountName:
                            description: "The ServiceAccount of the Jobs, for a cloud's\
                              \ workload identity."
                            type: "string"
                        type: "object"
                        x-kubernetes-validations:
                        - message: "the storage of backups must have exactly one of\
                            \ s3 and pvc"
                          rule: "has(self.s3) != has(self.pvc)"
                    required:
                    - "file"
                    - "source"
                    type: "object"
                  replacesClusterId:
                    description: "The status.clusterId whose data the backup replaces.\
                      \ The request is ignored for any other cluster. A restore gives\
                      \ the ensemble a new cluster id, so the request acts only once."
                    type: "string"
                  requestedAt:
                    description: "When you asked, such as 2026-03-01T12:00:00Z. It\
                      \ only tells requests apart: a request that has ended never\
                      \ runs again, so change this value for another try."
                    type: "string"
                required:
                - "fromBackup"
                - "replacesClusterId"
                type: "object"
              rolloutName:
                description: "The EnsembleRollout, in the operator's namespace, that\
                  \ chooses the image instead of spec.image. It also decides when\
                  \ the feature level may be raised."
                maxLength: 63
                type: "string"
                x-kubernetes-validations:
                - message: "rolloutName must be the name of an EnsembleRollout, without\
                    \ a namespace"
                  rule: "self.matches('^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$')"
              services:
                description: "The type, labels and annotations of the Services."
                properties:
                  advertiseMembers:
                    description: "Whether /zookeeper/config lists the members' client\
                      \ addresses. Curator replaces its connect string with them,\
                      \ and before 5.6 drops its chroot. They resolve only inside\
                      \ the cluster. If omitted, a new ensemble lists none. An ensemble\
                      \ that lists them keeps them, unless a Service has the type\
                      \ NodePort or LoadBalancer, or the client Service has a trafficDistribution.\
                      \ A change restarts no member."
                    type: "boolean"
                  client:
                    description: "The Service NAME-client, which selects the Ready\
                      \ members."
                    properties:
                      annotations:
                        additionalProperties:
                          type: "string"
                        description: "Additional annotations for the Service."
                        type: "object"
                      externalTrafficPolicy:
                        description: "The Service's spec.externalTrafficPolicy. With\
                          \ Local, members see the clients' own addresses, which maxClientCnxns\
                          \ and ip ACLs need."
                        enum:
                        - "Cluster"
                        - "Local"
                        type: "string"
                      labels:
                        additionalProperties:
                          type: "string"
                        description: "Additional labels for the Service."
                        type: "object"
                      loadBalancerClass:
                        description: "The Service's spec.loadBalancerClass."
                        type: "string"
                      loadBalancerSourceRanges:
                        description: "The CIDR ranges that may connect to the load\
                          \ balancer."
                        items:
                          type: "string"
                        type: "array"
                      nodePort:
                        description: "The node port of the client port, for the types\
                          \ NodePort and LoadBalancer. If omitted, Kubernetes assigns\
                          \ one."
                        maximum: 65535.0
                        minimum: 1.0
                        type: "integer"
                      trafficDistribution:
                        description: "Sends each client to a member in its own zone,\
                          \ if one is Ready. Both values mean the same. The Service\
                          \ always gets PreferClose, which Kubernetes accepts from\
                          \ 1.31 on."
                        enum:
                        - "PreferClose"
                        - "PreferSameZone"
                        type: "string"
                      type:
                        description: "The Service's type. If omitted, it is ClusterIP."
                        enum:
                        - "ClusterIP"
                        - "LoadBalancer"
                        - "NodePort"
                        type: "string"
                    type: "object"
                  leader:
                    description: "The Service NAME-leader, which selects the leader."
                    properties:
                      annotations:
                        additionalProperties:
                          type: "string"
                        description: "Additional annotations for the Service."
                        type: "object"
                      externalTrafficPolicy:
                        description: "The Service's spec.externalTrafficPolicy. With\
                          \ Local, members see the clients' own addresses, which maxClientCnxns\
                          \ and ip ACLs need."
                        enum:
                        - "Cluster"
                        - "Local"
                        type: "string"
                      labels:
                        additionalProperties:
                          type: "string"
                        description: "Additional labels for the Service."
                        type: "object"
                      loadBalancerClass:
                        description: "The Service's spec.loadBalancerClass."
                        type: "string"
                      loadBalancerSourceRanges:
                        description: "The CIDR ranges that may connect to the load\
                          \ balancer."
                        items:
                          type: "string"
                        type: "array"
                      nodePort:
                        description: "The node port of the client port, for the types\
                          \ NodePort and LoadBalancer. If omitted, Kubernetes assigns\
                          \ one."
                        maximum: 65535.0
                        minimum: 1.0
                        type: "integer"
                      trafficDistribution:
                        description: "Sends each client to a member in its own zone,\
                          \ if one is Ready. Both values mean the same. The Service\
                          \ always gets PreferClose, which Kubernetes accepts from\
                          \ 1.31 on."
                        enum:
                        - "PreferClose"
                        - "PreferSameZone"
                        type: "string"
                      type:
                        description: "The Service's type. If omitted, it is ClusterIP."
                        enum:
                        - "ClusterIP"
                        - "LoadBalancer"
                        - "NodePort"
                        type: "string"
                    type: "object"
                  members:
                    description: "The headless Service NAME-members, through which\
                      \ members find each other."
                    properties:
                      annotations:
                        additionalProperties:
                          type: "string"
                        description: "Additional annotations for the Service."
                        type: "object"
                      labels:
                        additionalProperties:
                          type: "string"
                        description: "Additional labels for the Service."
                        type: "object"
                    type: "object"
                  metrics:
                    description: "The headless Service NAME-metrics, through which\
                      \ members are scraped."
                    properties:
                      annotations:
                        additionalProperties:
                          type: "string"
                        description: "Additional annotations for the Service."
                        type: "object"
                      labels:
                        additionalProperties:
                          type: "string"
                        description: "Additional labels for the Service."
                        type: "object"
                    type: "object"
                type: "object"
              storage:
                default:
                  size: "10Gi"
                  claimPolicy: "Retain"
                description: "The persistent volume of each member. It holds all of\
                  \ the member's durable state."
                properties:
                  accessMode:
                    description: "The access mode of PVCs created from now on. With\
                      \ ReadWriteOncePod, which most CSI drivers support, Kubernetes\
                      \ itself prevents a second Pod from using the volume. If omitted,\
                      \ it is ReadWriteOnce, which every driver supports."
                    enum:
                    - "ReadWriteOnce"
                    - "ReadWriteOncePod"
                    type: "string"
                  claimPolicy:
                    default: "Retain"
                    description: "What happens to the PVCs when the Ensemble is deleted\
                      \ or a member is removed. Retain keeps them, so an Ensemble\
                      \ recreated with the same name gets its data back. Delete deletes\
                      \ them and their data. The policy can be changed at any time.\
                      \ Default: Retain."
                    enum:
                    - "Delete"
                    - "Retain"
                    type: "string"
                  className:
                    description: "The StorageClass of the PVCs. If omitted, the cluster's\
                      \ default class is used."
                    type: "string"
                  log:
                    description: "A separate volume for each member's transaction\
                      \ log. Adding or removing it, or changing its class, replaces\
                      \ the members one at a time. If omitted, the log is on the data\
                      \ volume."
                    properties:
                      className:
                        description: "The StorageClass of the log PVCs. If omitted,\
                          \ the cluster's default class is used."
                        type: "string"
                      size:
                        description: "The size of each member's log volume, for example\
                          \ 5Gi."
                        type: "string"
                        x-kubernetes-validations:
                        - message: "storage.log.size must be a quantity of bytes such\
                            \ as 500Mi or 10Gi"
                          rule: "self.matches('^[1-9][0-9]*([.][0-9]+)?(k|M|G|T|P|Ki|Mi|Gi|Ti|Pi)?$')"
                    required:
                    - "size"
                    type: "object"
                  size:
                    default: "10Gi"
                    description: "The size of each member's volume, for example 500Mi.\
                      \ Default: 10Gi."
                    type: "string"
                    x-kubernetes-validations:
                    - message: "storage.size must be a quantity of bytes such as 500Mi\
                        \ or 10Gi"
                      rule: "self.matches('^[1-9][0-9]*([.][0-9]+)?(k|M|G|T|P|Ki|Mi|Gi|Ti|Pi)?$')"
                type: "object"
              tenants:
                description: "Which namespaces may share this ensemble through EnsembleTenants,\
                  \ and their largest limits. If omitted, none may. A change restarts\
                  \ no member."
                properties:
                  maxLimits:
                    description: "The largest limits of each tenant. They also apply\
                      \ to a tenant that asks for none."
                    properties:
                      bytes:
                        description: "The size of the subtree, as the size limit of\
                          \ the tree counts it."
                        format: "int64"
                        minimum: 1.0
                        type: "integer"
                      connections:
                        description: "The connections to each member."
                        format: "int64"
                        minimum: 1.0
                        type: "integer"
                      requestsPerSecond:
                        description: "The requests a second to each member. Further\
                          \ requests are delayed."
                        format: "int64"
                        minimum: 1.0
                        type: "integer"
                      watches:
                        description: "The watches on each member."
                        format: "int64"
                        minimum: 1.0
                        type: "integer"
                      znodes:
                        description: "The number of znodes in the subtree, including\
                          \ its root."
                        format: "int64"
                        minimum: 1.0
                        type: "integer"
                    type: "object"
                  maxPerNamespace:
                    default: 10
                    description: "How many tenants one namespace may have. A deleted\
                      \ tenant counts while its data is kept. A lower value only refuses\
                      \ new tenants. Default: 10."
                    type: "integer"
                    x-kubernetes-validations:
                    - message: "tenants.maxPerNamespace must be from 1 to 1000"
                      rule: "self >= 1 && self <= 1000"
                  namespaceSelector:
                    description: "Selects further namespaces by their labels. They\
                      \ count as listed while they match. It needs the chart value\
                      \ watch.allNamespaces."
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
                    x-kubernetes-validations:
                    - message: "tenants.namespaceSelector must not be empty, which\
                        \ would select every namespace"
                      rule: "(has(self.matchLabels) && self.matchLabels.size() > 0)\
                        \ || (has(self.matchExpressions) && self.matchExpressions.size()\
                        \ > 0)"
                  namespaces:
                    description: "The namespaces that may have tenants. Removing one\
                      \ revokes the access of its tenants, and keeps their data. The\
                      \ operator's NetworkPolicy admits their Pods to the client port."
                    items:
                      maxLength: 63
                      type: "string"
                    maxItems: 1000
                    type: "array"
                    x-kubernetes-validations:
                    - message: "tenants.namespaces must list names of namespaces,\
                        \ without wildcards"
                      rule: "self.all(name, name.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?$'))"
                type: "object"
                x-kubernetes-validations:
                - message: "spec.tenants.namespaces or spec.tenants.namespaceSelector\
                    \ must be set"
                  rule: "has(self.namespaces) || has(self.namespaceSelector)"
              tls:
                description: "Encrypts the connections of members, clients and the\
                  \ operator. An empty value ({}) requires TLS on every port, with\
                  \ certificates from a CA that the operator runs. A running ensemble\
                  \ switches TLS on or off in up to four rolling updates. If omitted,\
                  \ a new Ensemble requires TLS on the peer and admin ports."
                properties:
                  admin:
                    default: "Required"
                    description: "HTTPS on the admin port. With Required, only /livez,\
                      \ /readyz and /metrics still answer plain HTTP. Default: Required."
                    enum:
                    - "Disabled"
                    - "Required"
                    type: "string"
                  caOverlapSeconds:
                    default: 604800
                    description: "How long a new CA is published before members present\
                      \ a certificate from it, and how long the old CA stays trusted\
                      \ afterward. Clients must load the new ca.crt within this time.\
                      \ Default: 604800 (7 days)."
                    type: "integer"
                    x-kubernetes-validations:
                    - message: "tls.caOverlapSeconds must be from 0 to 31536000 (one\
                        \ year)"
                      rule: "self >= 0 && self <= 31536000"
                  caValidityDays:
                    default: 1825
                    description: "How long the operator's CA is valid. It is rotated\
                      \ after two thirds of that time. Default: 1825."
                    type: "integer"
                    x-kubernetes-validations:
                    - message: "tls.caValidityDays must be from 1 to 7300"
                      rule: "self >= 1 && self <= 7300"
                  certificateValidityDays:
                    default: 90
                    description: "How long a certificate from the operator's CA or\
                      \ from issuerRef is valid. It is renewed after two thirds of\
                      \ that time. Default: 90."
                    type: "integer"
                    x-kubernetes-validations:
                    - message: "tls.certificateValidityDays must be from 1 to 3650"
                      rule: "self >= 1 && self <= 3650"
                  clientAuth:
                    default: "None"
                    description: "Whether TLS clients present a certificate, which\
                      \ a CA in ca.crt must have issued. None: they are not asked.\
                      \ Want: they may. Need: they must. Default: None."
                    enum:
                    - "Need"
                    - "None"
                    - "Want"
                    type: "string"
                  clients:
                    default: "Required"
                    description: "TLS on the client port. Required: only TLS. Optional:\
                      \ TLS and plain text. Disabled: only plain text. A running ensemble\
                      \ stays at Optional while clients are connected that the new\
                      \ value would lock out. Default: Required."
                    enum:
                    - "Disabled"
                    - "Optional"
                    - "Required"
                    type: "string"
                  dnsNames:
                    description: "Additional DNS names for a certificate from the\
                      \ operator's CA or from issuerRef, such as that of a load balancer.\
                      \ The names of the ensemble's Services and members are always\
                      \ included."
                    items:
                      maxLength: 253
                      pattern: "^([*][.])?[a-z0-9]([-a-z0-9.]*[a-z0-9])?$"
                      type: "string"
                    maxItems: 64
                    type: "array"
                  issuerRef:
                    description: "The cert-manager issuer from which the operator\
                      \ requests the certificate. The issuer must provide ca.crt."
                    properties:
                      group:
                        description: "The API group of an external issuer. If omitted,\
                          \ it is cert-manager.io."
                        type: "string"
                      kind:
                        description: "The issuer's kind, such as ClusterIssuer. If\
                          \ omitted, it is Issuer."
                        type: "string"
                      name:
                        description: "The issuer's name."
                        type: "string"
                    required:
                    - "name"
                    type: "object"
                  peers:
                    default: "Required"
                    description: "Mutual TLS between members. Required: members use\
                      \ only TLS. Disabled: they use only plain text. The operator\
                      \ passes through the other two values by itself. With both,\
                      \ members accept TLS and plain text; they connect in plain text\
                      \ with Optional, and with TLS with Preferred. Default: Required."
                    enum:
                    - "Disabled"
                    - "Optional"
                    - "Preferred"
                    - "Required"
                    type: "string"
                  secretName:
                    description: "A Secret with the keys tls.crt, tls.key and ca.crt,\
                      \ which you keep up to date. If this and issuerRef are omitted,\
                      \ the operator runs a CA for the ensemble."
                    maxLength: 253
                    type: "string"
                    x-kubernetes-validations:
                    - message: "tls.secretName must be the name of a Secret in the\
                        \ Ensemble's namespace"
                      rule: "self.size() <= 253 && self.matches('^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')"
                type: "object"
                x-kubernetes-validations:
                - message: "tls must have at most one of secretName and issuerRef"
                  rule: "!(has(self.secretName) && has(self.issuerRef))"
                - message: "tls.clientAuth Need must be combined with secretName or\
                    \ issuerRef, because the operator's CA issues no client certificates"
                  rule: "self.clientAuth != 'Need' || has(self.secretName) || has(self.issuerRef)"
            type: "object"
            x-kubernetes-validations:
            - message: "spec must have at most one of image and rolloutName: remove\
                \ image to follow the rollout"
              rule: "!(has(self.image) && has(self.rolloutName))"
            - message: "tenants must not be combined with config.skipACL, which lets\
                \ every client use all data"
              rule: "!(has(self.tenants) && has(self.config) && 'skipACL' in self.config\
                \ && self.config['skipACL'] == 'yes')"
          status:
            default:
              observedGeneration: -1
              conditions:
              - type: "Ready"
                status: "Unknown"
                reason: "NotPickedUp"
                message: "No operator has picked up this Ensemble yet. If this lasts,\
                  \ check that the operator is running and watches this namespace\
                  \ (chart value watch.namespaces)"
                lastTransitionTime: "1970-01-01T00:00:00Z"
                observedGeneration: 0
            description: "The state that the operator observes. The operator never\
              \ bases a decision on it."
            properties:
              access:
                description: "Who can reach the members, and how to change that."
                properties:
                  clients:
                    description: "Which clients the operator's NetworkPolicy admits\
                      \ and how to add a namespace, or why there is no such policy."
                    type: "string"
                  encryption:
                    description: "How to encrypt the peer and admin ports of an Ensemble\
                      \ from before release 0.9.0. Absent if spec.tls is set, or TLS\
                      \ is its default."
                    type: "string"
                type: "object"
              backup:
                description: "The last good backup and the last failure. Absent until\
                  \ a backup has finished."
                properties:
                  lastFailure:
                    description: "The last EnsembleBackup that failed. It stays after\
                      \ later backups succeed."
                    type: "string"
                  lastFailureMessage:
                    description: "Why that backup failed."
                    type: "string"
                  lastFailureTime:
                    description: "When that backup failed."
                    type: "string"
                  lastSuccess:
                    description: "The EnsembleBackup of the last good backup of the\
                      \ current tree."
                    type: "string"
                  lastSuccessTime:
                    description: "When that backup was taken."
                    type: "string"
                type: "object"
              binding:
                description: "The Secret that tells applications how to connect, for\
                  \ the Service Binding Specification. Absent until the Secret exists."
                properties:
                  name:
                    description: "The name of the Secret in the Ensemble's namespace.\
                      \ It has the keys type, provider, host, port, uri and connection-string."
                    type: "string"
                type: "object"
              claimPolicy:
                description: "What the deletion of the Ensemble would do to its PVCs\
                  \ now. After a change of spec.storage.claimPolicy to Retain, it\
                  \ stays Delete until the operator has released them."
                enum:
                - "Delete"
                - "Retain"
                type: "string"
              clientEndpoints:
                description: "The client address of each member. Join them with commas\
                  \ to get a connect string. kazoo needs the Service instead, because\
                  \ it keeps waiting at the old address of a restarted Pod."
                items:
                  type: "string"
                type: "array"
              clusterId:
                description: "The id of the cluster and its data. It is the uid of\
                  \ the Ensemble that bootstrapped the cluster."
                type: "string"
              conditions:
                description: "The ensemble's conditions. Available: a quorum is serving\
                  \ clients. Ready: all members are serving and match the spec. Progressing:\
                  \ the operator is applying a change. Degraded: something is broken\
                  \ or a member is missing. Initialized: the ensemble has bootstrapped.\
                  \ Stalled, which is absent unless True: the Ensemble cannot become\
                  \ Ready without a person."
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
                      description: "Available, Ready, Progressing, Degraded, Initialized\
                        \ or Stalled."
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
              featureLevel:
                description: "The active feature level. A release that lacks it can\
                  \ no longer run the ensemble. Absent until a member has reported\
                  \ it."
                maximum: 2147483647
                minimum: -2147483648
                type: "integer"
              image:
                description: "The image of the members' Pods. It lists several images\
                  \ while the Pods differ."
                type: "string"
              leader:
                description: "The leader's Pod. Absent while there is no leader."
                type: "string"
              members:
                description: "The members, ordered by id."
                items:
                  properties:
                    id:
                      description: "The member's id, which is never reused."
                      maximum: 2147483647
                      minimum: -2147483648
                      type: "integer"
                    pod:
                      description: "The name of the member's Pod."
                      type: "string"
                    ready:
                      description: "Whether the member is in sync with a quorum and\
                        \ its Pod is Ready."
                      type: "boolean"
                    role:
                      description: "The role that the member reports. One of leader,\
                        \ follower, observer, looking, founding (bootstrapping) or\
                        \ stopped, or unknown if the member does not respond."
                      type: "string"
                    zone:
                      description: "The zone of the member's node. It is absent if\
                        \ the operator does not know one."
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
                description: "The metadata.generation on which this status is based."
                format: "int64"
                type: "integer"
              operatorLease:
                description: "The Lease of the operator that wrote this status, as\
                  \ NAMESPACE/NAME. The status is current only while that Lease is\
                  \ renewed. Absent if the operator uses none."
                type: "string"
              problems:
                description: "What is wrong with the members, the spec or the backups,\
                  \ the most urgent first, and at most 10 of each code. A problem\
                  \ need not change a condition. Absent if there is none."
                items:
                  properties:
                    code:
                      description: "A stable name: a problem code such as TenantAtLimit,\
                        \ or a condition's reason."
                      type: "string"
                    limit:
                      description: "The limit that is near or reached."
                      type: "string"
                    member:
                      description: "The id of the member, if only one has the problem."
                      maximum: 2147483647
                      minimum: -2147483648
                      type: "integer"
                    message:
                      description: "What is wrong."
                      type: "string"
                    nextStep:
                      description: "What to do."
                      type: "string"
                    severity:
                      description: "Either critical or warning."
                      type: "string"
                    tenant:
                      description: "The tenant that has the limit or was refused."
                      type: "string"
                  required:
                  - "code"
                  - "message"
                  - "nextStep"
                  - "severity"
                  type: "object"
                type: "array"
              readyMembers:
                description: "The number of members that are ready."
                maximum: 2147483647
                minimum: -2147483648
                type: "integer"
              readyOfDesired:
                description: "The ready members and the desired members, such as 2/3,\
                  \ for kubectl get."
                type: "string"
              replaced:
                description: "The value of the annotation quorate.dev/replace, once\
                  \ every member that it names has left the ensemble. Absent until\
                  \ then."
                type: "string"
              replicas:
                description: "The number of members, including those that are being\
                  \ added."
                maximum: 2147483647
                minimum: -2147483648
                type: "integer"
              restore:
                description: "The last request in spec.restore, and its result. It\
                  \ stays after the request is removed. A request that has succeeded\
                  \ or failed is not reported again."
                properties:
                  endTime:
                    description: "When the request ended. Absent while it is Running."
                    type: "string"
                  file:
                    description: "The backup's file."
                    type: "string"
                  message:
                    description: "Why the request ended. While it is Running, the\
                      \ condition Ready shows its progress."
                    type: "string"
                  phase:
                    description: "Running, Succeeded, Failed, Withdrawn or Ignored.\
                      \ Only Succeeded has replaced the data. The restored members\
                      \ serve once the Ensemble is Ready."
                    enum:
                    - "Failed"
                    - "Ignored"
                    - "Running"
                    - "Succeeded"
                    - "Withdrawn"
                    type: "string"
                  replacesClusterId:
                    description: "The replacesClusterId of the request."
                    type: "string"
                  requestedAt:
                    description: "The requestedAt of the request."
                    type: "string"
                  startTime:
                    description: "When the operator saw the request."
                    type: "string"
                type: "object"
              selector:
                description: "The label selector of the member Pods, for autoscalers."
                type: "string"
              tls:
                description: "The state of TLS. Absent if neither the spec nor any\
                  \ member uses it."
                properties:
                  admin:
                    description: "The same for spec.tls.admin."
                    type: "string"
                  adminCa:
                    description: "The CAs of the admin port's certificate, in PEM.\
                      \ Absent if the binding Secret holds them, as it does with client\
                      \ TLS."
                    type: "string"
                  certificate:
                    description: "The state of the certificate. Missing: there is\
                      \ none yet. TrustingNewCa: members and clients are given a new\
                      \ CA. Loading: members are loading a new certificate or CA bundle.\
                      \ RetiringOldCa: the old CA is still trusted. Current: nothing\
                      \ is left to do."
                    type: "string"
                  clients:
                    description: "The same for spec.tls.clients."
                    type: "string"
                  notAfter:
                    description: "When the members' certificate or its CA expires."
                    type: "string"
                  peers:
                    description: "The value of spec.tls.peers that members run with.\
                      \ While they differ, it is the least strict one."
                    type: "string"
                type: "object"
              tolerance:
                description: "How many more failures the ensemble survives. Absent\
                  \ without a quorum."
                properties:
                  members:
                    description: "The number of voters that may fail."
                    maximum: 2147483647
                    minimum: -2147483648
                    type: "integer"
                  nodes:
                    description: "The number of nodes that may fail, whichever they\
                      \ are."
                    maximum: 2147483647
                    minimum: -2147483648
                    type: "integer"
                  zones:
                    description: "The number of zones that may fail. Absent unless\
                      \ each voter's zone is known."
                    maximum: 2147483647
                    minimum: -2147483648
                    type: "integer"
                required:
                - "members"
                type: "object"
              version:
                description: "The release that the members run. Absent if it is unknown.\
                  \ It lists several releases while the members differ."
                type: "string"
            type: "object"
        type: "object"
        x-kubernetes-validations:
        - message: "metadata.name must have at most 40 characters, because Pods and\
            \ Services are named after it: choose a shorter name"
          rule: "self.metadata.name.size() <= 40"
        - message: "metadata.name must start with a letter and contain only lowercase\
            \ letters, digits and '-', because Services are named after it: choose\
            \ a name without '.' and without a leading digit"
          rule: "self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')"
    served: true
    storage: true
    subresources:
      scale:
        labelSelectorPath: ".status.selector"
        specReplicasPath: ".spec.replicas"
        statusReplicasPath: ".status.replicas"
      status: {}
