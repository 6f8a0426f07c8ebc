groups:
  - name: quorate
    rules:
      - alert: QuorateUnavailable
        # one that was never founded has nothing to lose: QuorateNotReady tells of it
        expr: >-
          max by (namespace, ensemble) (quorate_ensemble_condition{condition="Available"}) < 1
          and max by (namespace, ensemble) (quorate_ensemble_condition{condition="Initialized"}) == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: Ensemble {{ $labels.namespace }}/{{ $labels.ensemble }} serves no clients
          description: No quorum serves, no Pod of its members is Ready, or none answers the operator. kubectl describe ens {{ $labels.ensemble }} says which.
      - alert: QuorateNoQuorum
        expr: >-
          max by (namespace, quorate_dev_ensemble) (in_sync{quorate_dev_ensemble!=""}) < 1
          and max by (namespace, quorate_dev_ensemble) (epoch{quorate_dev_ensemble!=""}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: No member of Ensemble {{ $labels.namespace }}/{{ $labels.quorate_dev_ensemble }} is in a quorum
          description: By the members' own word, with or without an operator. kubectl describe ens {{ $labels.quorate_dev_ensemble }} says what a quorum needs.
      - alert: QuorateOperatorAway
        expr: absent(quorate_operator_reconcile_seconds_count)
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: No operator of Quorate is seen
          description: Members go on to serve, but nobody starts lost ones again or follows a changed spec. Look at the Deployment of the operator, and whether it is scraped.
      - alert: QuorateDegraded
        expr: max by (namespace, ensemble) (quorate_ensemble_condition{condition="Degraded"}) == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Ensemble {{ $labels.namespace }}/{{ $labels.ensemble }} is degraded
          description: Something is broken or a member is missing. The condition Degraded of the Ensemble says what to do.
      - alert: QuorateNotReady
        expr: max by (namespace, ensemble) (quorate_ensemble_condition{condition="Ready"}) < 1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: Ensemble {{ $labels.namespace }}/{{ $labels.ensemble }} is not as its spec says
          description: The condition Ready of the Ensemble says what it waits for.
      - alert: QuorateStepFails
        expr: sum by (namespace, pod, rule) (increase(quorate_operator_step_failures_total[10m])) > 3
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The API server refuses what the operator asks for by the rule {{ $labels.rule }}
          description: A quota, an admission policy or a missing right. The events of the Ensemble hold the answer.
      - alert: QuorateReconcileFails
        expr: sum by (namespace, pod) (increase(quorate_operator_reconcile_errors_total[10m])) > 5
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The operator {{ $labels.namespace }}/{{ $labels.pod }} fails again and again
          description: The API server is away or refuses it. Members go on to serve, but nobody starts them again. The log of the operator says why.
      - alert: QuorateStepStands
        expr: max by (namespace, ensemble, rule) (quorate_ensemble_step_seconds{rule!~"done|wait"}) > 900
        labels:
          severity: warning
        annotations:
          summary: The operator has been at {{ $labels.rule }} of Ensemble {{ $labels.namespace }}/{{ $labels.ensemble }} for a quarter of an hour
          description: The condition Progressing of the Ensemble says what it waits for.
      - alert: QuorateNoSpareVoter
        expr: >-
          (synced_followers{quorate_dev_ensemble!=""} + 1 <= floor(quorum_size{quorate_dev_ensemble!=""} / 2) + 1)
          and on (namespace, pod) (role{role="leader", quorate_dev_ensemble!=""} == 1)
          and on (namespace, pod) (quorum_size{quorate_dev_ensemble!=""} > 1)
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The next member that Ensemble {{ $labels.namespace }}/{{ $labels.quorate_dev_ensemble }} loses ends its service
          description: Just a quorum of the voters is in sync.
      - alert: QuorateElectionsRepeat
        expr: avg by (namespace, quorate_dev_ensemble) (increase(elections{quorate_dev_ensemble!=""}[15m])) > 3
        labels:
          severity: warning
        annotations:
          summary: Ensemble {{ $labels.namespace }}/{{ $labels.quorate_dev_ensemble }} elects leaders again and again
          description: Look for members that restart, for disks that stall and for a network that loses packets.
      - alert: QuorateWritesRefused
        expr: max by (namespace, quorate_dev_ensemble) (writes_refused{quorate_dev_ensemble!=""}) == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: Ensemble {{ $labels.namespace }}/{{ $labels.quorate_dev_ensemble }} refuses writes, since its disks are full
          description: No quorum of the voters has room. Raise spec.storage.size, or delete what is not needed.
      - alert: QuorateDiskShort
        expr: max by (namespace, pod, quorate_dev_ensemble) (disk_short{quorate_dev_ensemble!=""}) == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Hardly any room is left on the disk of {{ $labels.namespace }}/{{ $labels.pod }}
          description: All members hold the same data, and refuse writes when no quorum of them has room. Raise spec.storage.size.
      - alert: QuorateHeapShort
        # the least of a while is what is left after collections
        expr: >-
          min_over_time(jvm_memory_bytes_used{area="heap", quorate_dev_ensemble!=""}[15m])
          / jvm_memory_bytes_max{area="heap", quorate_dev_ensemble!=""} > 0.85
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The heap of {{ $labels.namespace }}/{{ $labels.pod }} is nearly full of data
          description: All members hold the same data, and end when it does not fit any more. Raise spec.resources.limits.memory, or delete what is not needed.
      - alert: QuorateSlowDisk
        expr: rate(fsynctime_sum{quorate_dev_ensemble!=""}[5m]) / rate(fsynctime_count{quorate_dev_ensemble!=""}[5m]) > 100
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Writing to the disk of {{ $labels.namespace }}/{{ $labels.pod }} takes more than 100 ms
          description: Each write waits for a quorum of disks. Give the volumes a faster StorageClass.
