# promtool test rules alerts_test.yaml
rule_files: [alerts.yaml]
evaluation_interval: 1m
tests:
  - name: a sound ensemble of three
    interval: 1m
    input_series:
      - {series: 'quorate_ensemble_condition{namespace="a", ensemble="zk", condition="Available"}', values: '1x60'}
      - {series: 'quorate_ensemble_condition{namespace="a", ensemble="zk", condition="Ready"}', values: '1x60'}
      - {series: 'quorate_ensemble_condition{namespace="a", ensemble="zk", condition="Degraded"}', values: '0x60'}
      - {series: 'role{namespace="a", pod="zk-1", quorate_dev_ensemble="zk", role="leader"}', values: '1x60'}
      - {series: 'synced_followers{namespace="a", pod="zk-1", quorate_dev_ensemble="zk"}', values: '2x60'}
      - {series: 'quorum_size{namespace="a", pod="zk-1", quorate_dev_ensemble="zk"}', values: '3x60'}
      # Two hand-overs, which each of the members counts.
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
  - name: one that lost its quorum, and one nobody can tell of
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
              summary: Ensemble a/lost serves no clients
              description: No quorum serves, no Pod of its members is Ready, or none answers the operator. kubectl describe ens lost says which.
          - exp_labels: {severity: critical, namespace: a, ensemble: unknown}
            exp_annotations:
              summary: Ensemble a/unknown serves no clients
              description: No quorum serves, no Pod of its members is Ready, or none answers the operator. kubectl describe ens unknown says which.
  - name: a lost quorum with no operator that could tell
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
              description: By the members' own word, with or without an operator. kubectl describe ens zk says what a quorum needs.
      - {eval_time: 14m, alertname: QuorateOperatorAway}
      - eval_time: 16m
        alertname: QuorateOperatorAway
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: No operator of Quorate is seen
              description: Members go on to serve, but nobody starts lost ones again or follows a changed spec. Look at the Deployment of the operator, and whether it is scraped.
  - name: one voter of three is away, the disk of another stalls
    interval: 1m
    input_series:
      - {series: 'role{namespace="a", pod="zk-1", quorate_dev_ensemble="zk", role="leader"}', values: '1x60'}
      - {series: 'role{namespace="a", pod="zk-2", quorate_dev_ensemble="zk", role="leader"}', values: '0x60'}
      - {series: 'synced_followers{namespace="a", pod="zk-1", quorate_dev_ensemble="zk"}', values: '1x60'}
      - {series: 'synced_followers{namespace="a", pod="zk-2", quorate_dev_ensemble="zk"}', values: '0x60'}
      - {series: 'quorum_size{namespace="a", pod="zk-1", quorate_dev_ensemble="zk"}', values: '3x60'}
      - {series: 'quorum_size{namespace="a", pod="zk-2", quorate_dev_ensemble="zk"}', values: '3x60'}
      - {series: 'elections{namespace="a", pod="zk-1", quorate_dev_ensemble="zk"}', values: '0+1x60'}
      - {series: 'fsynctime_sum{namespace="a", pod="zk-2", quorate_dev_ensemble="zk"}', values: '0+60000x60'}
      - {series: 'fsynctime_count{namespace="a", pod="zk-2", quorate_dev_ensemble="zk"}', values: '0+300x60'}
      - {series: 'quorate_operator_step_failures_total{namespace="ops", pod="op", rule="Bootstrap"}', values: '0+1x60'}
    alert_rule_test:
      - eval_time: 10m
        alertname: QuorateNoSpareVoter
        exp_alerts:
          - exp_labels: {severity: warning, namespace: a, pod: zk-1, quorate_dev_ensemble: zk}
            exp_annotations:
              summary: The next member that Ensemble a/zk loses ends its service
              description: Just a quorum of the voters is in sync.
      - eval_time: 30m
        alertname: QuorateElectionsRepeat
        exp_alerts:
          - exp_labels: {severity: warning, namespace: a, quorate_dev_ensemble: zk}
            exp_annotations:
              summary: Ensemble a/zk elects leaders again and again
              description: Look for members that restart, for disks that stall and for a network that loses packets.
      - eval_time: 30m
        alertname: QuorateSlowDisk
        exp_alerts:
          - exp_labels: {severity: warning, namespace: a, pod: zk-2, quorate_dev_ensemble: zk}
            exp_annotations:
              summary: Writing to the disk of a/zk-2 takes more than 100 ms
              description: Each write waits for a quorum of disks. Give the volumes a faster StorageClass.
      - eval_time: 30m
        alertname: QuorateStepFails
        exp_alerts:
          - exp_labels: {severity: warning, namespace: ops, pod: op, rule: Bootstrap}
            exp_annotations:
              summary: The API server refuses what the operator asks for by the rule Bootstrap
              description: A quota, an admission policy or a missing right. The events of the Ensemble hold the answer.
  - name: disks and heaps that are full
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
              summary: Ensemble a/zk refuses writes, since its disks are full
              description: No quorum of the voters has room. Raise spec.storage.size, or delete what is not needed.
      - eval_time: 10m
        alertname: QuorateDiskShort
        exp_alerts:
          - exp_labels: {severity: warning, namespace: a, pod: zk-1, quorate_dev_ensemble: zk}
            exp_annotations:
              summary: Hardly any room is left on the disk of a/zk-1
              description: All members hold the same data, and refuse writes when no quorum of them has room. Raise spec.storage.size.
      - eval_time: 25m
        alertname: QuorateHeapShort
        exp_alerts:
          - exp_labels: {severity: warning, namespace: a, pod: zk-1, quorate_dev_ensemble: zk, area: heap}
            exp_annotations:
              summary: The heap of a/zk-1 is nearly full of data
              description: All members hold the same data, and end when it does not fit any more. Raise spec.resources.limits.memory, or delete what is not needed.
  - name: a step that stands, and an operator that is refused everything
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
              summary: The operator has been at restart-next of Ensemble a/zk for a quarter of an hour
              description: The condition Progressing of the Ensemble says what it waits for.
      - eval_time: 30m
        alertname: QuorateReconcileFails
        exp_alerts:
          - exp_labels: {severity: warning, namespace: ops, pod: op}
            exp_annotations:
              summary: The operator ops/op fails again and again
              description: The API server is away or refuses it. Members go on to serve, but nobody starts them again. The log of the operator says why.
  - name: a member that is missing, and a spec that is not followed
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
              description: Something is broken or a member is missing. The condition Degraded of the Ensemble says what to do.
      - {eval_time: 19m, alertname: QuorateNotReady}
      - eval_time: 21m
        alertname: QuorateNotReady
        exp_alerts:
          - exp_labels: {severity: warning, namespace: a, ensemble: zk}
            exp_annotations:
              summary: Ensemble a/zk is not as its spec says
              description: The condition Ready of the Ensemble says what it waits for.
