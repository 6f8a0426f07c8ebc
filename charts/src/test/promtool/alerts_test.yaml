# promtool test rules alerts_test.yaml
rule_files: [alerts.yaml]
evaluation_interval: 1m
tests:
  - name: a healthy ensemble of three
    interval: 1m
    input_series:
      - {series: 'quorate_ensemble_condition{namespace="a", ensemble="zk", condition="Available"}', values: '1x60'}
      - {series: 'quorate_ensemble_condition{namespace="a", ensemble="zk", condition="Ready"}', values: '1x60'}
      - {series: 'quorate_ensemble_condition{namespace="a", ensemble="zk", condition="Degraded"}', values: '0x60'}
      - {series: 'role{namespace="a", pod="zk-1", quorate_dev_ensemble="zk", role="leader"}', values: '1x60'}
      - {series: 'synced_followers{namespace="a", pod="zk-1", quorate_dev_ensemble="zk"}', values: '2x60'}
      - {series: 'quorum_size{namespace="a", pod="zk-1", quorate_dev_ensemble="zk"}', values: '3x60'}
      # Two hand-overs, each counted by every member.
      - {series: 'elections{namespace="a", pod="zk-1", quorate_dev_ensemble="zk"}', values: '1x50 2x3 3x5'}
      - {series: 'elections{namespace="a", pod="zk-2", quorate_dev_ensemble="zk"}', values: '1x50 2x3 3x5'}
      - {series: 'elections{namespace="a", pod="zk-3", quorate_dev_ensemble="zk"}', values: '1x50 2x3 3x5'}
      - {series: 'elections{namespace="a", pod="zk-4", quorate_dev_ensemble="zk"}', values: '1x50 2x3 3x5'}
      - {series: 'elections{namespace="a", pod="zk-5", quorate_dev_ensemble="zk"}', values: '1x50 2x3 3x5'}
      - {series: 'in_sync{namespace="a", pod="zk-1", quorate_dev_ensemble="zk"}', values: '1x60'}
      - {series: 'quorate_operator_reconcile_seconds_count{namespace="ops", pod="op"}', values: '0+1x60'}
      - {series: 'fsynctime_sum{namespace="a", pod="zk-1", quorate_dev_ensemble="zk"}', values: '0+100x60'}
      - {series: 'fsynctime_count{namespace="a", pod="zk-1", quorate_dev_ensemble="zk"}', values: '0+100x60'}
      - {series: 'writes_refused{namespace="a", pod="zk-1", quorate_dev_ensemble="zk"}', values: '0x60'}
      - {series: 'disk_short{namespace="a", pod="zk-1", quorate_dev_ensemble="zk"}', values: '0x60'}
      - {series: 'jvm_memory_bytes_used{namespace="a", pod="zk-1", quorate_dev_ensemble="zk", area="heap"}', values: '20 95 20 95 20 95 20 95 20 95 20 95 20 95 20 95 20 95 20 95 20 95'}
      - {series: 'jvm_memory_bytes_max{namespace="a", pod="zk-1", quorate_dev_ensemble="zk", area="heap"}', values: '100x60'}
    alert_rule_test:
      - {eval_time: 59m, alertname: QuorateUnavailable}
      - {eval_time: 59m, alertname: QuorateWritesRefused}
      - {eval_time: 59m, alertname: QuorateDiskShort}
      - {eval_time: 21m, alertname: QuorateHeapShort}
      - {eval_time: 59m, alertname: QuorateNoQuorum}
      - {eval_time: 59m, alertname: QuorateOperatorAway}
      - {eval_time: 59m, alertname: QuorateDegraded}
      - {eval_time: 59m, alertname: QuorateNotReady}
      - {eval_time: 59m, alertname: QuorateNoSpareVoter}
      - {eval_time: 59m, alertname: QuorateElectionsRepeat}
      - {eval_time: 59m, alertname: QuorateSlowDisk}
  - name: one ensemble without a quorum and one in an unknown state
    interval: 1m
    input_series:
      - {series: 'quorate_ensemble_condition{namespace="a", ensemble="lost", condition="Available"}', values: '1x4 0x20'}
      - {series: 'quorate_ensemble_condition{namespace="a", ensemble="unknown", condition="Available"}', values: '1x4 -1x20'}
      - {series: 'quorate_ensemble_condition{namespace="a", ensemble="new", condition="Available"}', values: '0x24'}
      - {series: 'quorate_ensemble_condition{namespace="a", ensemble="lost", condition="Initialized"}', values: '1x24'}
      - {series: 'quorate_ensemble_condition{namespace="a", ensemble="unknown", condition="Initialized"}', values: '1x24'}
      - {series: 'quorate_ensemble_condition{namespace="a", ensemble="new", condition="Initialized"}', values: '0x24'}
    alert_rule_test:
      - {eval_time: 5m, alertname: QuorateUnavailable}
      - eval_time: 7m
        alertname: QuorateUnavailable
        exp_alerts:
          - exp_labels: {severity: critical, namespace: a, ensemble: lost}
            exp_annotations:
              summary: Ensemble a/lost is not serving clients
              description: There is no quorum, no member Pod is Ready, or no member responds to the operator. Run kubectl describe ens lost to see which.
          - exp_labels: {severity: critical, namespace: a, ensemble: unknown}
            exp_annotations:
              summary: Ensemble a/unknown is not serving clients
              description: There is no quorum, no member Pod is Ready, or no member responds to the operator. Run kubectl describe ens unknown to see which.
  - name: rolling restarts in one ensemble, and a leader that keeps failing in another
    interval: 1m
    input_series:
      - {series: 'elections{namespace="a", pod="zk-1", quorate_dev_ensemble="zk"}', values: '1x9 2 1 2 1 2 1 2 1x9'}
      - {series: 'unplanned_elections{namespace="a", pod="zk-1", quorate_dev_ensemble="zk"}', values: '0x26'}
      - {series: 'elections{namespace="b", pod="zk-1", quorate_dev_ensemble="zk"}', values: '1x9 2+1x3 5x12'}
      - {series: 'unplanned_elections{namespace="b", pod="zk-1", quorate_dev_ensemble="zk"}', values: '0x9 1+1x3 4x12'}
    alert_rule_test:
      - eval_time: 20m
        alertname: QuorateElectionsRepeat
        exp_alerts:
          - exp_labels: {severity: warning, namespace: b, quorate_dev_ensemble: zk}
            exp_annotations:
              summary: Ensemble b/zk has frequent leader elections
              description: Check for crashing members, stalled disks and packet loss.
  - name: a new CA waits for the clients
    interval: 1m
    input_series:
      - {series: 'quorate_ensemble_ca_switch_timestamp_seconds{namespace="a", ensemble="zk"}', values: '604800x9 stale'}
    alert_rule_test:
      - eval_time: 1m
        alertname: QuorateCaOverlap
        exp_alerts:
          - exp_labels: {severity: warning, namespace: a, ensemble: zk}
            exp_annotations:
              summary: Clients of Ensemble a/zk must load a new CA before 1970-01-08 00:00:00 +0000 UTC
              description: A client that has only the old CA cannot connect afterward. Restart the TLS clients, also those of tenants, with the current ca.crt.
      - {eval_time: 11m, alertname: QuorateCaOverlap}
  - name: a hibernated ensemble
    interval: 1m
    input_series:
      - {series: 'quorate_ensemble_condition{namespace="a", ensemble="zk", condition="Available"}', values: '0x30'}
      - {series: 'quorate_ensemble_condition{namespace="a", ensemble="zk", condition="Ready"}', values: '0x30'}
      - {series: 'quorate_ensemble_condition{namespace="a", ensemble="zk", condition="Initialized"}', values: '1x30'}
      - {series: 'quorate_ensemble_desired_members{namespace="a", ensemble="zk"}', values: '0x30'}
    alert_rule_test:
      - {eval_time: 25m, alertname: QuorateUnavailable}
      - {eval_time: 25m, alertname: QuorateNotReady}
  - name: a lost quorum while the operator is down
    interval: 1m
    input_series:
      - {series: 'in_sync{namespace="a", pod="zk-1", quorate_dev_ensemble="zk"}', values: '1x4 0x30'}
      - {series: 'in_sync{namespace="a", pod="zk-2", quorate_dev_ensemble="zk"}', values: '1x4 0x30'}
      - {series: 'in_sync{namespace="a", pod="new-1", quorate_dev_ensemble="new"}', values: '0x34'}
      - {series: 'epoch{namespace="a", pod="zk-1", quorate_dev_ensemble="zk"}', values: '3x34'}
      - {series: 'epoch{namespace="a", pod="one-1", quorate_dev_ensemble="one"}', values: '3x34'}
      - {series: 'epoch{namespace="a", pod="new-1", quorate_dev_ensemble="new"}', values: '0x34'}
      - {series: 'in_sync{namespace="a", pod="one-1", quorate_dev_ensemble="one"}', values: '1x34'}
      - {series: 'in_sync{namespace="a", pod="one-2", quorate_dev_ensemble="one"}', values: '0x34'}
    alert_rule_test:
      - {eval_time: 5m, alertname: QuorateNoQuorum}
      - eval_time: 7m
        alertname: QuorateNoQuorum
        exp_alerts:
          - exp_labels: {severity: critical, namespace: a, quorate_dev_ensemble: zk}
            exp_annotations:
              summary: No member of Ensemble a/zk is in a quorum
              description: The members report this themselves, independently of the operator. Run kubectl describe ens zk to see what is needed to restore the quorum.
      - {eval_time: 14m, alertname: QuorateOperatorAway}
      - eval_time: 16m
        alertname: QuorateOperatorAway
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: No replica of the Quorate operator is reconciling, or none is being scraped
              description: Running members keep serving, but lost members are not restarted and spec changes are not applied. Check the operator's Deployment, its Lease and its scrape target.
  - name: both replicas of one installation stand by, and the other has no Ensembles
    interval: 1m
    input_series:
      - {series: 'quorate_operator_reconcile_seconds_count{namespace="ops", job="op", pod="a"}', values: '0x60'}
      - {series: 'quorate_operator_active{namespace="ops", job="op", pod="a"}', values: '1x20 0x40'}
      - {series: 'quorate_operator_active{namespace="ops", job="op", pod="b"}', values: '0x60'}
      - {series: 'quorate_operator_active{namespace="team", job="op", pod="c"}', values: '1x60'}
    alert_rule_test:
      - {eval_time: 30m, alertname: QuorateOperatorAway}
      - eval_time: 37m
        alertname: QuorateOperatorAway
        exp_alerts:
          - exp_labels: {severity: warning, namespace: ops, job: op}
            exp_annotations: &away
              summary: No replica of the Quorate operator is reconciling, or none is being scraped
              description: Running members keep serving, but lost members are not restarted and spec changes are not applied. Check the operator's Deployment, its Lease and its scrape target.
  - name: the holder of the Lease stops reconciling
    interval: 1m
    input_series:
      - {series: 'quorate_operator_reconcile_seconds_count{namespace="ops", job="op", pod="a"}', values: '0+2x20 40x40'}
      - {series: 'quorate_operator_active{namespace="ops", job="op", pod="a"}', values: '1x60'}
      - {series: 'quorate_ensemble_condition{namespace="a", ensemble="zk", condition="Ready"}', values: '1x60'}
    alert_rule_test:
      - {eval_time: 30m, alertname: QuorateOperatorAway}
      - eval_time: 45m
        alertname: QuorateOperatorAway
        exp_alerts:
          - {exp_labels: {severity: warning}, exp_annotations: *away}
  - name: one voter of three is down and another has a slow disk
    interval: 1m
    input_series:
      - {series: 'role{namespace="a", pod="zk-1", quorate_dev_ensemble="zk", role="leader"}', values: '1x60'}
      - {series: 'role{namespace="a", pod="zk-2", quorate_dev_ensemble="zk", role="leader"}', values: '0x60'}
      - {series: 'synced_followers{namespace="a", pod="zk-1", quorate_dev_ensemble="zk"}', values: '1x60'}
      - {series: 'synced_followers{namespace="a", pod="zk-2", quorate_dev_ensemble="zk"}', values: '0x60'}
      - {series: 'quorum_size{namespace="a", pod="zk-1", quorate_dev_ensemble="zk"}', values: '3x60'}
      - {series: 'quorum_size{namespace="a", pod="zk-2", quorate_dev_ensemble="zk"}', values: '3x60'}
      - {series: 'unplanned_elections{namespace="a", pod="zk-1", quorate_dev_ensemble="zk"}', values: '0+1x60'}
      - {series: 'fsynctime_sum{namespace="a", pod="zk-2", quorate_dev_ensemble="zk"}', values: '0+60000x60'}
      - {series: 'fsynctime_count{namespace="a", pod="zk-2", quorate_dev_ensemble="zk"}', values: '0+300x60'}
      - {series: 'quorate_operator_step_failures_total{namespace="ops", pod="op", rule="Bootstrap"}', values: '0+1x60'}
    alert_rule_test:
      - eval_time: 10m
        alertname: QuorateNoSpareVoter
        exp_alerts:
          - exp_labels: {severity: warning, namespace: a, pod: zk-1, quorate_dev_ensemble: zk}
            exp_annotations:
              summary: Ensemble a/zk will lose its quorum if one more voter fails
              description: Only a bare majority of the voters is in sync. Bring back the missing voters before any maintenance.
      - eval_time: 30m
        alertname: QuorateElectionsRepeat
        exp_alerts:
          - exp_labels: {severity: warning, namespace: a, quorate_dev_ensemble: zk}
            exp_annotations:
              summary: Ensemble a/zk has frequent leader elections
              description: Check for crashing members, stalled disks and packet loss.
      - eval_time: 30m
        alertname: QuorateSlowDisk
        exp_alerts:
          - exp_labels: {severity: warning, namespace: a, pod: zk-2, quorate_dev_ensemble: zk}
            exp_annotations:
              summary: The mean fsync time on a/zk-2 is above 100 ms
              description: Each write waits for a quorum of disks. Move the volumes to a faster StorageClass.
      - eval_time: 30m
        alertname: QuorateStepFails
        exp_alerts:
          - exp_labels: {severity: warning, namespace: ops, pod: op, rule: Bootstrap}
            exp_annotations:
              summary: The API server is rejecting the operator's requests for the rule Bootstrap
              description: The usual causes are a quota, an admission policy or a missing permission. Check the Ensemble's events for the API server's response.
  - name: a tree that fills up and is emptied, and one without a limit
    interval: 1m
    input_series:
      - {series: 'tree_size_bytes{namespace="a", pod="zk-1", quorate_dev_ensemble="zk"}', values: '70x9 80x9 99x9 10x20'}
      - {series: 'tree_size_limit_bytes{namespace="a", pod="zk-1", quorate_dev_ensemble="zk"}', values: '100x50'}
      - {series: 'tree_size_refusals{namespace="a", pod="zk-1", quorate_dev_ensemble="zk"}', values: '0x19 1+1x9 10x20'}
      - {series: 'tree_size_bytes{namespace="a", pod="free-1", quorate_dev_ensemble="free"}', values: '99x50'}
      - {series: 'tree_size_limit_bytes{namespace="a", pod="free-1", quorate_dev_ensemble="free"}', values: '0x50'}
    alert_rule_test:
      - {eval_time: 9m, alertname: QuorateTreeNearLimit}
      - eval_time: 18m
        alertname: QuorateTreeNearLimit
        exp_alerts:
          - exp_labels: {severity: warning, namespace: a, quorate_dev_ensemble: zk}
            exp_annotations:
              summary: The tree of ensemble a/zk is above 75% of its size limit
              description: At the limit, writes that grow the tree fail. Delete znodes, or raise spec.resources.limits.memory.
      - {eval_time: 18m, alertname: QuorateTreeFull}
      - eval_time: 23m
        alertname: QuorateTreeFull
        exp_alerts:
          - exp_labels: {severity: critical, namespace: a, quorate_dev_ensemble: zk}
            exp_annotations:
              summary: Ensemble a/zk is rejecting writes because its tree is at the size limit
              description: Reads and deletes still work. Delete znodes, or raise spec.resources.limits.memory.
      - {eval_time: 40m, alertname: QuorateTreeNearLimit}
      - {eval_time: 40m, alertname: QuorateTreeFull}
  - name: full disks and heaps
    interval: 1m
    input_series:
      - {series: 'writes_refused{namespace="a", pod="zk-1", quorate_dev_ensemble="zk"}', values: '1x30'}
      - {series: 'writes_refused{namespace="a", pod="zk-2", quorate_dev_ensemble="zk"}', values: '1x30'}
      - {series: 'disk_short{namespace="a", pod="zk-1", quorate_dev_ensemble="zk"}', values: '1x30'}
      - {series: 'disk_short{namespace="a", pod="zk-2", quorate_dev_ensemble="zk"}', values: '0x30'}
      - {series: 'jvm_memory_bytes_used{namespace="a", pod="zk-1", quorate_dev_ensemble="zk", area="heap"}', values: '90x30'}
      - {series: 'jvm_memory_bytes_max{namespace="a", pod="zk-1", quorate_dev_ensemble="zk", area="heap"}', values: '100x30'}
    alert_rule_test:
      - eval_time: 10m
        alertname: QuorateWritesRefused
        exp_alerts:
          - exp_labels: {severity: critical, namespace: a, quorate_dev_ensemble: zk}
            exp_annotations:
              summary: Ensemble a/zk is rejecting writes because its disks are full
              description: No quorum of voters has free disk space. Raise spec.storage.size, or delete data that is not needed.
      - eval_time: 10m
        alertname: QuorateDiskShort
        exp_alerts:
          - exp_labels: {severity: warning, namespace: a, pod: zk-1, quorate_dev_ensemble: zk}
            exp_annotations:
              summary: Disk space is low on a/zk-1
              description: All members hold the same data, and they reject writes once no quorum has free space. Raise spec.storage.size.
      - eval_time: 25m
        alertname: QuorateHeapShort
        exp_alerts:
          - exp_labels: {severity: warning, namespace: a, pod: zk-1, quorate_dev_ensemble: zk, area: heap}
            exp_annotations:
              summary: The heap of a/zk-1 is nearly full
              description: All members hold the same data, and they exit when it no longer fits in the heap. Raise spec.resources.limits.memory, or delete data that is not needed.
  - name: a stuck step and an operator whose requests are all rejected
    interval: 1m
    input_series:
      - {series: 'quorate_ensemble_step_seconds{namespace="a", ensemble="zk", rule="restart-next"}', values: '0+60x40'}
      - {series: 'quorate_ensemble_step_seconds{namespace="a", ensemble="at-rest", rule="done"}', values: '0+60x40'}
      - {series: 'quorate_operator_reconcile_errors_total{namespace="ops", pod="op"}', values: '0+1x40'}
    alert_rule_test:
      - {eval_time: 15m, alertname: QuorateStepStands}
      - eval_time: 16m
        alertname: QuorateStepStands
        exp_alerts:
          - exp_labels: {severity: warning, namespace: a, ensemble: zk, rule: restart-next}
            exp_annotations:
              summary: The operator has been stuck at rule restart-next of Ensemble a/zk for 15 minutes
              description: Check the Ensemble's Progressing condition to see what the operator is waiting for.
      - eval_time: 30m
        alertname: QuorateReconcileFails
        exp_alerts:
          - exp_labels: {severity: warning, namespace: ops, pod: op}
            exp_annotations:
              summary: The operator ops/op keeps failing to reconcile
              description: The API server is unreachable or rejects the operator. Running members keep serving, but lost members are not restarted. Check the operator's log.
  - name: a missing member and a spec that is not applied
    interval: 1m
    input_series:
      - {series: 'quorate_ensemble_condition{namespace="a", ensemble="zk", condition="Degraded"}', values: '0x4 1x30'}
      - {series: 'quorate_ensemble_condition{namespace="a", ensemble="zk", condition="Ready"}', values: '1x4 0x30'}
    alert_rule_test:
      - {eval_time: 9m, alertname: QuorateDegraded}
      - eval_time: 11m
        alertname: QuorateDegraded
        exp_alerts:
          - exp_labels: {severity: warning, namespace: a, ensemble: zk}
            exp_annotations:
              summary: Ensemble a/zk is degraded
              description: Something is broken or a member is missing. The Ensemble's Degraded condition gives the cause and the next step.
      - {eval_time: 19m, alertname: QuorateNotReady}
      - eval_time: 21m
        alertname: QuorateNotReady
        exp_alerts:
          - exp_labels: {severity: warning, namespace: a, ensemble: zk}
            exp_annotations:
              summary: Ensemble a/zk is not ready or does not match its spec
              description: Check the Ensemble's Ready condition to see what it is waiting for.
  - name: a certificate that expires, and files that cannot be loaded
    interval: 1m
    input_series:
      - {series: 'quorate_tls_certificate_expiry_timestamp_seconds{namespace="a", pod="zk-1", use="client", kind="own"}', values: '605400x40'}
      - {series: 'quorate_tls_certificate_expiry_timestamp_seconds{namespace="a", pod="zk-2", use="client", kind="trusted"}', values: '0x40'}
      - {series: 'quorate_tls_reload_failed{namespace="a", pod="zk-1", use="quorum"}', values: '0x4 1x30'}
    alert_rule_test:
      - {eval_time: 20m, alertname: QuorateCertificateExpiring}
      - eval_time: 30m
        alertname: QuorateCertificateExpiring
        exp_alerts:
          - exp_labels: {severity: warning, namespace: a, pod: zk-1, use: client}
            exp_annotations:
              summary: The client certificate of a/zk-1 or its CA expires within 7 days
              description: New connections fail once it has expired. Renew the certificate, or rotate the CA.
      - {eval_time: 9m, alertname: QuorateCertificateReloadFailed}
      - eval_time: 11m
        alertname: QuorateCertificateReloadFailed
        exp_alerts:
          - exp_labels: {severity: warning, namespace: a, pod: zk-1, use: quorum}
            exp_annotations:
              summary: Member a/zk-1 cannot load its new quorum certificate files
              description: The member keeps its previous certificates. Its log names the file and the cause.
  - name: retention that fails
    interval: 1m
    input_series:
      - {series: 'quorate_ensemble_backup_prune_failed{namespace="a", ensemble="zk"}', values: '1x20'}
      - {series: 'quorate_ensemble_backup_prune_failed{namespace="a", ensemble="other"}', values: '0x20'}
    alert_rule_test:
      - {eval_time: 10m, alertname: QuorateBackupPruneFailed}
      - eval_time: 20m
        alertname: QuorateBackupPruneFailed
        exp_alerts:
          - exp_labels: {severity: warning, namespace: a, ensemble: zk}
            exp_annotations:
              summary: Old backups of a/zk are not deleted
              description: The storage keeps growing. The Pruned condition of the newest EnsembleBackup gives the cause.
  - name: a backup that is overdue, and an old one without a schedule
    interval: 1m
    input_series:
      - {series: 'quorate_ensemble_backup_age_seconds{namespace="a", ensemble="zk"}', values: '3000+60x40'}
      - {series: 'quorate_ensemble_backup_max_age_seconds{namespace="a", ensemble="zk"}', values: '3600x40'}
      - {series: 'quorate_ensemble_backup_age_seconds{namespace="a", ensemble="other"}', values: '900000x40'}
    alert_rule_test:
      - {eval_time: 20m, alertname: QuorateBackupTooOld}
      - eval_time: 30m
        alertname: QuorateBackupTooOld
        exp_alerts:
          - exp_labels: {severity: warning, namespace: a, ensemble: zk}
            exp_annotations:
              summary: The last good backup of a/zk is older than spec.backup.maxAgeHours
              description: Scheduled backups fail or do not start. kubectl get ensemblebackups shows the recent ones.
  - name: a halted rollout, and one that waits
    interval: 1m
    input_series:
      - {series: 'quorate_rollout_condition{rollout="main", condition="Stalled"}', values: '0 0 1x10'}
      - {series: 'quorate_rollout_condition{rollout="other", condition="Stalled"}', values: '0x12'}
      - {series: 'quorate_rollout_condition{rollout="other", condition="Reconciling"}', values: '1x12'}
    alert_rule_test:
      - {eval_time: 1m, alertname: QuorateRolloutHalted}
      - eval_time: 5m
        alertname: QuorateRolloutHalted
        exp_alerts:
          - exp_labels: {severity: warning, rollout: main}
            exp_annotations:
              summary: EnsembleRollout main is halted
              description: An ensemble failed a check or a wave is empty, and no update starts. The Stalled condition names it.
