# The chart adds metrics.alertLabels to each grouping whose first label is namespace.
groups:
  - name: quorate
    rules:
      - alert: QuorateUnavailable
        # An ensemble that never bootstrapped has no clients to lose. QuorateNotReady covers it.
        expr: >-
          max by (namespace, ensemble) (quorate_ensemble_condition{condition="Available"}) < 1
          and max by (namespace, ensemble) (quorate_ensemble_condition{condition="Initialized"}) == 1
          unless max by (namespace, ensemble) (quorate_ensemble_desired_members) == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          runbook_url: docs/operate/runbooks.md#quorateunavailable
          summary: Ensemble {{ $labels.namespace }}/{{ $labels.ensemble }} is not serving clients
          description: There is no quorum, no member Pod is Ready, or no member responds to the operator. Run kubectl describe ens {{ $labels.ensemble }} to see which.
      - alert: QuorateNoQuorum
        expr: >-
          max by (namespace, quorate_dev_ensemble) (in_sync{quorate_dev_ensemble!=""}) < 1
          and max by (namespace, quorate_dev_ensemble) (epoch{quorate_dev_ensemble!=""}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          runbook_url: docs/operate/runbooks.md#quoratenoquorum
          summary: No member of Ensemble {{ $labels.namespace }}/{{ $labels.quorate_dev_ensemble }} is in a quorum
          description: The members report this themselves, independently of the operator. Run kubectl describe ens {{ $labels.quorate_dev_ensemble }} to see what is needed to restore the quorum.
      - alert: QuorateOperatorAway
        # No replica is scraped; or all replicas of one installation stand by; or one has Ensembles and reconciles none.
        expr: >-
          absent(quorate_operator_reconcile_seconds_count)
          or max by (namespace, job) (quorate_operator_active) == 0
          or on () (sum(increase(quorate_operator_reconcile_seconds_count[5m])) == 0 and count(quorate_ensemble_condition) > 0)
        for: 15m
        labels:
          severity: warning
        annotations:
          runbook_url: docs/operate/runbooks.md#quorateoperatoraway
          summary: No replica of the Quorate operator is reconciling, or none is being scraped
          description: Running members keep serving, but lost members are not restarted and spec changes are not applied. Check the operator's Deployment, its Lease and its scrape target.
      - alert: QuorateDegraded
        expr: max by (namespace, ensemble) (quorate_ensemble_condition{condition="Degraded"}) == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          runbook_url: docs/operate/runbooks.md#quoratedegraded
          summary: Ensemble {{ $labels.namespace }}/{{ $labels.ensemble }} is degraded
          description: Something is broken or a member is missing. The Ensemble's Degraded condition gives the cause and the next step.
      - alert: QuorateNotReady
        expr: >-
          max by (namespace, ensemble) (quorate_ensemble_condition{condition="Ready"}) < 1
          unless max by (namespace, ensemble) (quorate_ensemble_desired_members) == 0
        for: 15m
        labels:
          severity: warning
        annotations:
          runbook_url: docs/operate/runbooks.md#quoratenotready
          summary: Ensemble {{ $labels.namespace }}/{{ $labels.ensemble }} is not ready or does not match its spec
          description: Check the Ensemble's Ready condition to see what it is waiting for.
      - alert: QuorateStepFails
        expr: sum by (namespace, pod, rule) (increase(quorate_operator_step_failures_total[10m])) > 3
        for: 10m
        labels:
          severity: warning
        annotations:
          runbook_url: docs/operate/runbooks.md#quoratestepfails
          summary: The API server is rejecting the operator's requests for the rule {{ $labels.rule }}
          description: The usual causes are a quota, an admission policy or a missing permission. Check the Ensemble's events for the API server's response.
      - alert: QuorateReconcileFails
        expr: sum by (namespace, pod) (increase(quorate_operator_reconcile_errors_total[10m])) > 5
        for: 10m
        labels:
          severity: warning
        annotations:
          runbook_url: docs/operate/runbooks.md#quoratereconcilefails
          summary: The operator {{ $labels.namespace }}/{{ $labels.pod }} keeps failing to reconcile
          description: The API server is unreachable or rejects the operator. Running members keep serving, but lost members are not restarted. Check the operator's log.
      - alert: QuorateStepStands
        expr: max by (namespace, ensemble, rule) (quorate_ensemble_step_seconds{rule!~"done|wait"}) > 900
        labels:
          severity: warning
        annotations:
          runbook_url: docs/operate/runbooks.md#quoratestepstands
          summary: The operator has been stuck at rule {{ $labels.rule }} of Ensemble {{ $labels.namespace }}/{{ $labels.ensemble }} for 15 minutes
          description: Check the Ensemble's Progressing condition to see what the operator is waiting for.
      - alert: QuorateNoSpareVoter
        expr: >-
          (synced_followers{quorate_dev_ensemble!=""} + 1 <= floor(quorum_size{quorate_dev_ensemble!=""} / 2) + 1)
          and on (namespace, pod) (role{role="leader", quorate_dev_ensemble!=""} == 1)
          and on (namespace, pod) (quorum_size{quorate_dev_ensemble!=""} > 1)
        for: 5m
        labels:
          severity: warning
        annotations:
          runbook_url: docs/operate/runbooks.md#quoratenosparevoter
          summary: Ensemble {{ $labels.namespace }}/{{ $labels.quorate_dev_ensemble }} will lose its quorum if one more voter fails
          description: Only a bare majority of the voters is in sync. Bring back the missing voters before any maintenance.
      - alert: QuorateElectionsRepeat
        expr: avg by (namespace, quorate_dev_ensemble) (increase(unplanned_elections{quorate_dev_ensemble!=""}[15m])) > 3
        labels:
          severity: warning
        annotations:
          runbook_url: docs/operate/runbooks.md#quorateelectionsrepeat
          summary: Ensemble {{ $labels.namespace }}/{{ $labels.quorate_dev_ensemble }} has frequent leader elections
          description: Check for crashing members, stalled disks and packet loss.
      - alert: QuorateWritesRefused
        expr: max by (namespace, quorate_dev_ensemble) (writes_refused{quorate_dev_ensemble!=""}) == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          runbook_url: docs/operate/runbooks.md#quoratewritesrefused
          summary: Ensemble {{ $labels.namespace }}/{{ $labels.quorate_dev_ensemble }} is rejecting writes because its disks are full
          description: No quorum of voters has free disk space. Raise spec.storage.size, or delete data that is not needed.
      - alert: QuorateDiskShort
        expr: max by (namespace, pod, quorate_dev_ensemble) (disk_short{quorate_dev_ensemble!=""}) == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          runbook_url: docs/operate/runbooks.md#quoratediskshort
          summary: Disk space is low on {{ $labels.namespace }}/{{ $labels.pod }}
          description: All members hold the same data, and they reject writes once no quorum has free space. Raise spec.storage.size.
      - alert: QuorateTreeNearLimit
        expr: >-
          max by (namespace, quorate_dev_ensemble) (tree_size_bytes{quorate_dev_ensemble!=""}
          / (tree_size_limit_bytes{quorate_dev_ensemble!=""} > 0)) > 0.75
        for: 5m
        labels:
          severity: warning
        annotations:
          runbook_url: docs/operate/runbooks.md#quoratetreenearlimit
          summary: The tree of ensemble {{ $labels.namespace }}/{{ $labels.quorate_dev_ensemble }} is above 75% of its size limit
          description: At the limit, writes that grow the tree fail. Delete znodes, or raise spec.resources.limits.memory.
      - alert: QuorateTreeFull
        expr: >-
          max by (namespace, quorate_dev_ensemble) (increase(tree_size_refusals{quorate_dev_ensemble!=""}[5m])) > 0
          or max by (namespace, quorate_dev_ensemble) (quorate_problem{code="TreeFull"})
        for: 1m
        labels:
          severity: critical
        annotations:
          runbook_url: docs/operate/runbooks.md#quoratetreefull
          summary: Ensemble {{ $labels.namespace }}/{{ $labels.quorate_dev_ensemble }} is rejecting writes because its tree is at the size limit
          description: Reads and deletes still work. Delete znodes, or raise spec.resources.limits.memory.
      - alert: QuorateClosedToClients
        expr: max by (namespace, quorate_dev_ensemble) (quorate_problem{code="ClosedToClients"})
        for: 15m
        labels:
          severity: critical
        annotations:
          runbook_url: docs/operate/runbooks.md#quorateclosedtoclients
          summary: Ensemble {{ $labels.namespace }}/{{ $labels.quorate_dev_ensemble }} refuses clients because of a migration
          description: An import from ZooKeeper has not committed, or the ensemble is fenced for an export.
      - alert: QuorateTreesDiffer
        expr: max by (namespace, quorate_dev_ensemble) (quorate_problem{code="TreesDiffer"})
        labels:
          severity: critical
        annotations:
          runbook_url: docs/operate/runbooks.md#quoratetreesdiffer
          summary: Members of ensemble {{ $labels.namespace }}/{{ $labels.quorate_dev_ensemble }} have different trees
          description: Clients may read wrong data. The status command names the members. Keep their files for a bug report.
      - alert: QuorateMemberExcluded
        expr: max by (namespace, quorate_dev_ensemble, quorate_dev_member_id) (quorate_problem{code="MemberExcluded"})
        for: 5m
        labels:
          severity: warning
        annotations:
          runbook_url: docs/operate/runbooks.md#quoratememberexcluded
          summary: Member {{ $labels.quorate_dev_member_id }} of ensemble {{ $labels.namespace }}/{{ $labels.quorate_dev_ensemble }} is excluded from the quorum
          description: Stop no other voter meanwhile. The status command gives the cause.
      - alert: QuorateMemberNotInSync
        expr: max by (namespace, quorate_dev_ensemble, quorate_dev_member_id) (quorate_problem{code="MemberNotInSync"})
        for: 5m
        labels:
          severity: warning
        annotations:
          runbook_url: docs/operate/runbooks.md#quoratemembernotinsync
          summary: Member {{ $labels.quorate_dev_member_id }} of ensemble {{ $labels.namespace }}/{{ $labels.quorate_dev_ensemble }} is not in sync with a quorum
          description: Check that the members reach each other's peer port.
      - alert: QuorateUnusableFile
        expr: max by (namespace, quorate_dev_ensemble, quorate_dev_member_id) (quorate_problem{code="UnusableFile"})
        for: 5m
        labels:
          severity: warning
        annotations:
          runbook_url: docs/operate/runbooks.md#quorateunusablefile
          summary: Member {{ $labels.quorate_dev_member_id }} of ensemble {{ $labels.namespace }}/{{ $labels.quorate_dev_ensemble }} cannot reload a secret or TLS file
          description: The status command names the file. Correct it before the member restarts.
      - alert: QuorateSlowLink
        expr: max by (namespace, quorate_dev_ensemble) (quorate_problem{code="SlowLink"})
        for: 5m
        labels:
          severity: warning
        annotations:
          runbook_url: docs/operate/runbooks.md#quorateslowlink
          summary: A link between members of ensemble {{ $labels.namespace }}/{{ $labels.quorate_dev_ensemble }} is slow or flapping
          description: kubectl quorate status names the two members. Check the network between their nodes.
      - alert: QuorateTwinMember
        expr: max by (namespace, quorate_dev_ensemble) (quorate_problem{code="TwinMember"})
        for: 1m
        labels:
          severity: warning
        annotations:
          runbook_url: docs/operate/runbooks.md#quoratetwinmember
          summary: A second process claims to be a member of ensemble {{ $labels.namespace }}/{{ $labels.quorate_dev_ensemble }}
          description: kubectl quorate status names its address. Stop it, or block its access to the peer ports.
      - alert: QuorateSeparateTrees
        expr: quorate_problem{code="SeparateTrees"}
        for: 1m
        labels:
          severity: critical
        annotations:
          runbook_url: docs/operate/runbooks.md#quorateseparatetrees
          summary: Member {{ $labels.instance }} and a server in its zoo.cfg have separate trees
          description: The member refuses clients. Run quorate status on that host for the next step.
      - alert: QuorateUnlistedServer
        expr: quorate_problem{code="UnlistedServer"}
        for: 1m
        labels:
          severity: warning
        annotations:
          runbook_url: docs/operate/runbooks.md#quorateunlistedserver
          summary: Member {{ $labels.instance }} reports an unlisted server that gets no data
          description: quorate status on that host names the server. Stop it, or add it to the ensemble.
      - alert: QuorateServerLinesNotApplied
        expr: quorate_problem{code="ServerLinesNotApplied"}
        for: 15m
        labels:
          severity: warning
        annotations:
          runbook_url: docs/operate/runbooks.md#quorateserverlinesnotapplied
          summary: The edited server lines of member {{ $labels.instance }} have not changed the membership
          description: Apply them with quorate members --config zoo.cfg, or undo the edit.
      - alert: QuorateAtLimit
        expr: max by (namespace, quorate_dev_ensemble, limit, tenant) (quorate_problem{code="AtLimit"})
        labels:
          severity: warning
        annotations:
          runbook_url: docs/operate/runbooks.md#quorateatlimit
          summary: Ensemble {{ $labels.namespace }}/{{ $labels.quorate_dev_ensemble }} refuses clients because of the limit {{ $labels.limit }}
          description: The member's log names the client. The status command gives the next step.
      - alert: QuorateNearLimit
        expr: max by (namespace, quorate_dev_ensemble, limit) (quorate_problem{code="NearLimit"})
        for: 15m
        labels:
          severity: warning
        annotations:
          runbook_url: docs/operate/runbooks.md#quoratenearlimit
          summary: Ensemble {{ $labels.namespace }}/{{ $labels.quorate_dev_ensemble }} has used 75% of the limit {{ $labels.limit }}
          description: At the limit, clients are refused. The status command gives the next step.
      - alert: QuorateTenantAtLimit
        expr: max by (namespace, quorate_dev_ensemble, limit, tenant) (quorate_problem{code="TenantAtLimit"})
        labels:
          severity: warning
        annotations:
          runbook_url: docs/operate/runbooks.md#quoratetenantatlimit
          summary: Tenant {{ $labels.tenant }} of ensemble {{ $labels.namespace }}/{{ $labels.quorate_dev_ensemble }} is at its limit on {{ $labels.limit }}
          description: Its requests are refused or delayed, and other tenants are unaffected. Reduce its use, or raise the limit.
      - alert: QuorateTenantNearLimit
        expr: max by (namespace, quorate_dev_ensemble, limit, tenant) (quorate_problem{code="TenantNearLimit"})
        for: 15m
        labels:
          severity: warning
        annotations:
          runbook_url: docs/operate/runbooks.md#quoratetenantnearlimit
          summary: Tenant {{ $labels.tenant }} of ensemble {{ $labels.namespace }}/{{ $labels.quorate_dev_ensemble }} has used 75% of its limit on {{ $labels.limit }}
          description: At the limit, its requests are refused. Reduce its use, or raise the limit.
      - alert: QuorateMemberUnreachable
        expr: >-
          max by (namespace, ensemble) (quorate_ensemble_problem{code="MemberUnreachable"}
          or label_replace(1 - (up{quorate_dev_ensemble!=""} == 0), "ensemble", "$1", "quorate_dev_ensemble", "(.+)"))
        for: 5m
        labels:
          severity: warning
        annotations:
          runbook_url: docs/operate/runbooks.md#quoratememberunreachable
          summary: A member of ensemble {{ $labels.namespace }}/{{ $labels.ensemble }} cannot be reached or scraped
          description: The status command names a member that is down. If it names none, a NetworkPolicy may keep Prometheus from port 8080.
      - alert: QuorateWrongCluster
        expr: max by (namespace, ensemble) (quorate_ensemble_problem{code="WrongCluster"})
        for: 1m
        labels:
          severity: critical
        annotations:
          runbook_url: docs/operate/runbooks.md#quoratewrongcluster
          summary: The members of Ensemble {{ $labels.namespace }}/{{ $labels.ensemble }} hold the data of different ensembles
          description: A PVC is bound to the volume of another ensemble. The Degraded condition names it.
      - alert: QuorateMajorityOnOneNode
        expr: max by (namespace, ensemble) (quorate_ensemble_problem{code="MajorityOnOneNode"})
        for: 15m
        labels:
          severity: warning
        annotations:
          runbook_url: docs/operate/runbooks.md#quoratemajorityononenode
          summary: One node has a majority of the voters of Ensemble {{ $labels.namespace }}/{{ $labels.ensemble }}
          description: The ensemble stops if that node fails. The Ensemble's status.problems names it.
      - alert: QuorateMajorityInOneZone
        # It does not page, because it never ends in a cluster with one zone.
        expr: max by (namespace, ensemble) (quorate_ensemble_problem{code="MajorityInOneZone"})
        for: 15m
        labels:
          severity: info
        annotations:
          runbook_url: docs/operate/runbooks.md#quoratemajorityinonezone
          summary: One zone has a majority of the voters of Ensemble {{ $labels.namespace }}/{{ $labels.ensemble }}
          description: The ensemble stops if that zone fails. A cluster with fewer than three zones cannot avoid this.
      - alert: QuorateTenantNamespaceUnreadable
        expr: max by (namespace, ensemble) (quorate_ensemble_problem{code="TenantNamespaceUnreadable"})
        for: 15m
        labels:
          severity: warning
        annotations:
          runbook_url: docs/operate/runbooks.md#quoratetenantnamespaceunreadable
          summary: The operator cannot read a namespace of the tenants of Ensemble {{ $labels.namespace }}/{{ $labels.ensemble }}
          description: Passwords of deleted tenants stay valid. The Ensemble's status.problems names the namespace.
      - alert: QuorateHeapShort
        # The minimum over time approximates the heap that is live after garbage collection.
        expr: >-
          min_over_time(jvm_memory_bytes_used{area="heap", quorate_dev_ensemble!=""}[15m])
          / jvm_memory_bytes_max{area="heap", quorate_dev_ensemble!=""} > 0.85
        for: 5m
        labels:
          severity: warning
        annotations:
          runbook_url: docs/operate/runbooks.md#quorateheapshort
          summary: The heap of {{ $labels.namespace }}/{{ $labels.pod }} is nearly full
          description: All members hold the same data, and they exit when it no longer fits in the heap. Raise spec.resources.limits.memory, or delete data that is not needed.
      - alert: QuorateSlowDisk
        expr: rate(fsynctime_sum{quorate_dev_ensemble!=""}[5m]) / rate(fsynctime_count{quorate_dev_ensemble!=""}[5m]) > 100
        for: 10m
        labels:
          severity: warning
        annotations:
          runbook_url: docs/operate/runbooks.md#quorateslowdisk
          summary: The mean fsync time on {{ $labels.namespace }}/{{ $labels.pod }} is above 100 ms
          description: Each write waits for a quorum of disks. Move the volumes to a faster StorageClass.
      - alert: QuorateCertificateExpiring
        # Other trusted CAs are left out, because a CA that is being retired may expire.
        expr: >-
          min by (namespace, pod, use) (quorate_tls_certificate_expiry_timestamp_seconds{kind!="trusted"})
          - time() < 7 * 86400
        for: 15m
        labels:
          severity: warning
        annotations:
          runbook_url: docs/operate/runbooks.md#quoratecertificateexpiring
          summary: The {{ $labels.use }} certificate of {{ $labels.namespace }}/{{ $labels.pod }} or its CA expires within 7 days
          description: New connections fail once it has expired. Renew the certificate, or rotate the CA.
      - alert: QuorateCaOverlap
        expr: max by (namespace, ensemble) (quorate_ensemble_ca_switch_timestamp_seconds)
        labels:
          severity: warning
        annotations:
          runbook_url: docs/operate/runbooks.md#quoratecaoverlap
          summary: Clients of Ensemble {{ $labels.namespace }}/{{ $labels.ensemble }} must load a new CA before {{ $value | humanizeTimestamp }}
          description: A client that has only the old CA cannot connect afterward. Restart the TLS clients, also those of tenants, with the current ca.crt.
      - alert: QuorateCertificateReloadFailed
        expr: max by (namespace, pod, use) (quorate_tls_reload_failed) == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          runbook_url: docs/operate/runbooks.md#quoratecertificatereloadfailed
          summary: Member {{ $labels.namespace }}/{{ $labels.pod }} cannot load its new {{ $labels.use }} certificate files
          description: The member keeps its previous certificates. Its log names the file and the cause.
      - alert: QuorateBackupTooOld
        expr: >-
          max by (namespace, ensemble) (quorate_ensemble_backup_age_seconds)
          > max by (namespace, ensemble) (quorate_ensemble_backup_max_age_seconds)
        for: 15m
        labels:
          severity: warning
        annotations:
          runbook_url: docs/operate/runbooks.md#quoratebackuptooold
          summary: The last good backup of {{ $labels.namespace }}/{{ $labels.ensemble }} is older than spec.backup.maxAgeHours
          description: Scheduled backups fail or do not start. kubectl get ensemblebackups shows the recent ones.
      - alert: QuorateBackupPruneFailed
        expr: max by (namespace, ensemble) (quorate_ensemble_backup_prune_failed) == 1
        for: 15m
        labels:
          severity: warning
        annotations:
          runbook_url: docs/operate/runbooks.md#quoratebackupprunefailed
          summary: Old backups of {{ $labels.namespace }}/{{ $labels.ensemble }} are not deleted
          description: The storage keeps growing. The Pruned condition of the newest EnsembleBackup gives the cause.
      - alert: QuorateRolloutHalted
        expr: max by (rollout) (quorate_rollout_condition{condition="Stalled"}) == 1
        for: 1m
        labels:
          severity: warning
        annotations:
          runbook_url: docs/operate/runbooks.md#quoraterollouthalted
          summary: EnsembleRollout {{ $labels.rollout }} is halted
          description: An ensemble failed a check or a wave is empty, and no update starts. The Stalled condition names it.
