# What Prometheus sees, and which alerts fire on it: for promtool. The rules are those of the release rqdb in default with three
# replicas.
rule_files: [rules.yaml]
evaluation_interval: 1m
tests:
  - name: all is well
    interval: 1m
    input_series:
      - { series: 'rqlite_raft_state{namespace="default",pod="rqdb-0",state="Leader"}', values: '1x120' }
      - { series: 'rqlite_raft_state{namespace="default",pod="rqdb-1",state="Follower"}', values: '1x120' }
      - { series: 'rqlite_raft_state{namespace="default",pod="rqdb-2",state="Follower"}', values: '1x120' }
      - { series: 'rqlite_ready{namespace="default",pod="rqdb-0"}', values: '1x120' }
      - { series: 'rqlite_raft_voter{namespace="default",pod="rqdb-0"}', values: '1x120' }
      - { series: 'rqlite_ready{namespace="default",pod="rqdb-1"}', values: '1x120' }
      - { series: 'rqlite_raft_voter{namespace="default",pod="rqdb-1"}', values: '1x120' }
      - { series: 'rqlite_ready{namespace="default",pod="rqdb-2"}', values: '1x120' }
      - { series: 'rqlite_raft_voter{namespace="default",pod="rqdb-2"}', values: '1x120' }
      - { series: 'rqlite_raft_member{namespace="default",pod="rqdb-0",id="rqdb-0",suffrage="voter"}', values: '1x120' }
      - { series: 'rqlite_raft_member{namespace="default",pod="rqdb-0",id="rqdb-1",suffrage="voter"}', values: '1x120' }
      - { series: 'rqlite_raft_member{namespace="default",pod="rqdb-0",id="rqdb-2",suffrage="voter"}', values: '1x120' }
      - { series: 'rqlite_raft_commit_index{namespace="default",pod="rqdb-0"}', values: '1000+10x120' }
      - { series: 'rqlite_raft_commit_index{namespace="default",pod="rqdb-1"}', values: '1000+10x120' }
      - { series: 'rqlite_raft_commit_index{namespace="default",pod="rqdb-2"}', values: '1000+10x120' }
      - { series: 'rqlite_raft_applied_index{namespace="default",pod="rqdb-0"}', values: '990+10x120' }
      - { series: 'rqlite_raft_applied_index{namespace="default",pod="rqdb-1"}', values: '990+10x120' }
      - { series: 'rqlite_raft_applied_index{namespace="default",pod="rqdb-2"}', values: '990+10x120' }
      - { series: 'rqlite_raft_term{namespace="default",pod="rqdb-1"}', values: '7x120' }
      - { series: 'rqlite_gc_cycles_total{namespace="default",pod="rqdb-1"}', values: '5+1x120' }
      - { series: 'rqlite_snapshots_failed_total{namespace="default",pod="rqdb-1"}', values: '0x120' }
      - { series: 'rqlite_snapshot_persists_failed_total{namespace="default",pod="rqdb-1"}', values: '0x120' }
      - { series: 'rqlite_wal_bytes{namespace="default",pod="rqdb-1"}', values: '4194304x120' }
      - { series: 'rqlite_cdc_queue_events{namespace="default",pod="rqdb-1"}', values: '12x120' }
      - { series: 'rqlite_cdc_dropped_total{namespace="default",pod="rqdb-1"}', values: '0x120' }
      - { series: 'kubelet_volume_stats_used_bytes{namespace="default",persistentvolumeclaim="data-rqdb-1"}', values: '50x120' }
      - { series: 'kubelet_volume_stats_capacity_bytes{namespace="default",persistentvolumeclaim="data-rqdb-1"}', values: '100x120' }
    alert_rule_test:
      - { alertname: RqliteNoLeader, eval_time: 90m, exp_alerts: [] }
      - { alertname: RqliteTwoLeaders, eval_time: 90m, exp_alerts: [] }
      - { alertname: RqliteNoMargin, eval_time: 90m, exp_alerts: [] }
      - { alertname: RqliteMemberMissing, eval_time: 90m, exp_alerts: [] }
      - { alertname: RqliteFollowerLagging, eval_time: 90m, exp_alerts: [] }
      - { alertname: RqliteLeaderChanging, eval_time: 90m, exp_alerts: [] }
      - { alertname: RqliteRestarting, eval_time: 90m, exp_alerts: [] }
      - { alertname: RqliteDiskFilling, eval_time: 90m, exp_alerts: [] }
      - { alertname: RqliteSnapshotFailing, eval_time: 90m, exp_alerts: [] }
      - { alertname: RqliteWalLarge, eval_time: 90m, exp_alerts: [] }
      - { alertname: RqliteCdcBacklog, eval_time: 90m, exp_alerts: [] }
      - { alertname: RqliteCdcDropping, eval_time: 90m, exp_alerts: [] }
  - name: nobody leads
    interval: 1m
    input_series:
      - { series: 'rqlite_raft_state{namespace="default",pod="rqdb-0",state="Candidate"}', values: '1x120' }
      - { series: 'rqlite_raft_state{namespace="default",pod="rqdb-1",state="Follower"}', values: '1x120' }
      - { series: 'rqlite_raft_state{namespace="default",pod="rqdb-2",state="Follower"}', values: '1x120' }
    alert_rule_test:
      - alertname: RqliteNoLeader
        eval_time: 5m
        exp_alerts:
          - exp_labels: { severity: critical, namespace: default, rqlite_cluster: rqdb, state: Leader }
            exp_annotations:
              summary: rqlite has no leader
              description: >-
                No pod of rqdb in default reports that it is the leader, so writes fail. If there are no metrics at all, check the scraping first.
              runbook_url: https://github.com/rqchart/rqchart/blob/main/docs/operations.md#rqlitenoleader
  - name: another release leads, nobody of this one
    interval: 1m
    input_series:
      - { series: 'rqlite_raft_state{namespace="default",pod="rqdb-x-0",state="Leader"}', values: '1x120' }
      - { series: 'rqlite_raft_state{namespace="other",pod="rqdb-0",state="Leader"}', values: '1x120' }
    alert_rule_test:
      - alertname: RqliteNoLeader
        eval_time: 5m
        exp_alerts:
          - exp_labels: { severity: critical, namespace: default, rqlite_cluster: rqdb, state: Leader }
            exp_annotations:
              summary: rqlite has no leader
              description: >-
                No pod of rqdb in default reports that it is the leader, so writes fail. If there are no metrics at all, check the scraping first.
              runbook_url: https://github.com/rqchart/rqchart/blob/main/docs/operations.md#rqlitenoleader
      - { alertname: RqliteTwoLeaders, eval_time: 5m, exp_alerts: [] }
  - name: two lead
    interval: 1m
    input_series:
      - { series: 'rqlite_raft_state{namespace="default",pod="rqdb-0",state="Leader"}', values: '1x120' }
      - { series: 'rqlite_raft_state{namespace="default",pod="rqdb-1",state="Leader"}', values: '1x120' }
      - { series: 'rqlite_raft_state{namespace="default",pod="rqdb-2",state="Follower"}', values: '1x120' }
    alert_rule_test:
      - { alertname: RqliteTwoLeaders, eval_time: 1m, exp_alerts: [] }
      - alertname: RqliteTwoLeaders
        eval_time: 5m
        exp_alerts:
          - exp_labels: { severity: critical, namespace: default, rqlite_cluster: rqdb }
            exp_annotations:
              summary: rqlite has more than one leader
              description: >-
                2 pods of rqdb in default report that they are the leader. One of them is cut off, or there are two clusters.
              runbook_url: https://github.com/rqchart/rqchart/blob/main/docs/operations.md#rqlitetwoleaders
  - name: one of three is gone
    interval: 1m
    input_series:
      - { series: 'rqlite_raft_state{namespace="default",pod="rqdb-0",state="Leader"}', values: '1x120' }
      - { series: 'rqlite_raft_state{namespace="default",pod="rqdb-1",state="Follower"}', values: '1x120' }
      - { series: 'rqlite_ready{namespace="default",pod="rqdb-0"}', values: '1x120' }
      - { series: 'rqlite_raft_voter{namespace="default",pod="rqdb-0"}', values: '1x120' }
      - { series: 'rqlite_ready{namespace="default",pod="rqdb-1"}', values: '1x120' }
      - { series: 'rqlite_raft_voter{namespace="default",pod="rqdb-1"}', values: '1x120' }
      - { series: 'rqlite_raft_member{namespace="default",pod="rqdb-0",id="rqdb-0",suffrage="voter"}', values: '1x120' }
      - { series: 'rqlite_raft_member{namespace="default",pod="rqdb-0",id="rqdb-1",suffrage="voter"}', values: '1x120' }
      - { series: 'rqlite_raft_member{namespace="default",pod="rqdb-0",id="rqdb-2",suffrage="voter"}', values: '1x120' }
    alert_rule_test:
      - { alertname: RqliteNoMargin, eval_time: 1m, exp_alerts: [] }
      - alertname: RqliteNoMargin
        eval_time: 10m
        exp_alerts:
          - exp_labels: { severity: critical, namespace: default, rqlite_cluster: rqdb }
            exp_annotations:
              summary: rqlite can't lose another voter
              description: >-
                Only 2 voters of rqdb in default are ready. If one more fails, writes fail.
              runbook_url: https://github.com/rqchart/rqchart/blob/main/docs/operations.md#rqlitenomargin
      - { alertname: RqliteMemberMissing, eval_time: 1m, exp_alerts: [] }
      - alertname: RqliteMemberMissing
        eval_time: 10m
        exp_alerts:
          - exp_labels: { severity: warning, namespace: default, rqlite_cluster: rqdb }
            exp_annotations:
              summary: rqlite has fewer nodes than it should
              description: >-
                2 of 3 pods of rqdb in default are ready.
              runbook_url: https://github.com/rqchart/rqchart/blob/main/docs/operations.md#rqlitemembermissing
  - name: one of three is not ready
    interval: 1m
    input_series:
      - { series: 'rqlite_raft_state{namespace="default",pod="rqdb-0",state="Leader"}', values: '1x120' }
      - { series: 'rqlite_raft_state{namespace="default",pod="rqdb-1",state="Follower"}', values: '1x120' }
      - { series: 'rqlite_raft_state{namespace="default",pod="rqdb-2",state="Follower"}', values: '1x120' }
      - { series: 'rqlite_ready{namespace="default",pod="rqdb-0"}', values: '1x120' }
      - { series: 'rqlite_raft_voter{namespace="default",pod="rqdb-0"}', values: '1x120' }
      - { series: 'rqlite_ready{namespace="default",pod="rqdb-1"}', values: '1x120' }
      - { series: 'rqlite_raft_voter{namespace="default",pod="rqdb-1"}', values: '1x120' }
      - { series: 'rqlite_ready{namespace="default",pod="rqdb-2"}', values: '0x120' }
      - { series: 'rqlite_raft_voter{namespace="default",pod="rqdb-2"}', values: '1x120' }
      - { series: 'rqlite_raft_member{namespace="default",pod="rqdb-0",id="rqdb-0",suffrage="voter"}', values: '1x120' }
      - { series: 'rqlite_raft_member{namespace="default",pod="rqdb-0",id="rqdb-1",suffrage="voter"}', values: '1x120' }
      - { series: 'rqlite_raft_member{namespace="default",pod="rqdb-0",id="rqdb-2",suffrage="voter"}', values: '1x120' }
    alert_rule_test:
      - alertname: RqliteNoMargin
        eval_time: 10m
        exp_alerts:
          - exp_labels: { severity: critical, namespace: default, rqlite_cluster: rqdb }
            exp_annotations:
              summary: rqlite can't lose another voter
              description: >-
                Only 2 voters of rqdb in default are ready. If one more fails, writes fail.
              runbook_url: https://github.com/rqchart/rqchart/blob/main/docs/operations.md#rqlitenomargin
      - alertname: RqliteMemberMissing
        eval_time: 10m
        exp_alerts:
          - exp_labels: { severity: warning, namespace: default, rqlite_cluster: rqdb }
            exp_annotations:
              summary: rqlite has fewer nodes than it should
              description: >-
                2 of 3 pods of rqdb in default are ready.
              runbook_url: https://github.com/rqchart/rqchart/blob/main/docs/operations.md#rqlitemembermissing
  - name: one of three is gone and was dropped
    interval: 1m
    input_series:
      - { series: 'rqlite_raft_state{namespace="default",pod="rqdb-0",state="Leader"}', values: '1x120' }
      - { series: 'rqlite_raft_state{namespace="default",pod="rqdb-1",state="Follower"}', values: '1x120' }
      - { series: 'rqlite_ready{namespace="default",pod="rqdb-0"}', values: '1x120' }
      - { series: 'rqlite_raft_voter{namespace="default",pod="rqdb-0"}', values: '1x120' }
      - { series: 'rqlite_ready{namespace="default",pod="rqdb-1"}', values: '1x120' }
      - { series: 'rqlite_raft_voter{namespace="default",pod="rqdb-1"}', values: '1x120' }
      - { series: 'rqlite_raft_member{namespace="default",pod="rqdb-0",id="rqdb-0",suffrage="voter"}', values: '1x120' }
      - { series: 'rqlite_raft_member{namespace="default",pod="rqdb-0",id="rqdb-1",suffrage="voter"}', values: '1x120' }
    alert_rule_test:
      # Two are left, and none of them can be spared.
      - alertname: RqliteNoMargin
        eval_time: 10m
        exp_alerts:
          - exp_labels: { severity: critical, namespace: default, rqlite_cluster: rqdb }
            exp_annotations:
              summary: rqlite can't lose another voter
              description: >-
                Only 2 voters of rqdb in default are ready. If one more fails, writes fail.
              runbook_url: https://github.com/rqchart/rqchart/blob/main/docs/operations.md#rqlitenomargin
      - alertname: RqliteMemberMissing
        eval_time: 10m
        exp_alerts:
          - exp_labels: { severity: warning, namespace: default, rqlite_cluster: rqdb }
            exp_annotations:
              summary: rqlite has fewer nodes than it should
              description: >-
                2 of 3 pods of rqdb in default are ready.
              runbook_url: https://github.com/rqchart/rqchart/blob/main/docs/operations.md#rqlitemembermissing
  - name: nobody answers
    interval: 1m
    input_series:
      - { series: 'up{namespace="default",pod="rqdb-0"}', values: '0x120' }
    alert_rule_test:
      - alertname: RqliteMemberMissing
        eval_time: 10m
        exp_alerts:
          - exp_labels: { severity: warning, namespace: default, rqlite_cluster: rqdb }
            exp_annotations:
              summary: rqlite has fewer nodes than it should
              description: >-
                0 of 3 pods of rqdb in default are ready.
              runbook_url: https://github.com/rqchart/rqchart/blob/main/docs/operations.md#rqlitemembermissing
  - name: of five voters one is gone, which leaves a margin
    interval: 1m
    input_series:
      - { series: 'rqlite_raft_state{namespace="default",pod="rqdb-0",state="Leader"}', values: '1x120' }
      - { series: 'rqlite_ready{namespace="default",pod="rqdb-0"}', values: '1x120' }
      - { series: 'rqlite_raft_voter{namespace="default",pod="rqdb-0"}', values: '1x120' }
      - { series: 'rqlite_ready{namespace="default",pod="rqdb-1"}', values: '1x120' }
      - { series: 'rqlite_raft_voter{namespace="default",pod="rqdb-1"}', values: '1x120' }
      - { series: 'rqlite_ready{namespace="default",pod="rqdb-2"}', values: '1x120' }
      - { series: 'rqlite_raft_voter{namespace="default",pod="rqdb-2"}', values: '1x120' }
      - { series: 'rqlite_ready{namespace="default",pod="rqdb-3"}', values: '1x120' }
      - { series: 'rqlite_raft_voter{namespace="default",pod="rqdb-3"}', values: '1x120' }
      - { series: 'rqlite_raft_member{namespace="default",pod="rqdb-0",id="rqdb-0",suffrage="voter"}', values: '1x120' }
      - { series: 'rqlite_raft_member{namespace="default",pod="rqdb-0",id="rqdb-1",suffrage="voter"}', values: '1x120' }
      - { series: 'rqlite_raft_member{namespace="default",pod="rqdb-0",id="rqdb-2",suffrage="voter"}', values: '1x120' }
      - { series: 'rqlite_raft_member{namespace="default",pod="rqdb-0",id="rqdb-3",suffrage="voter"}', values: '1x120' }
      - { series: 'rqlite_raft_member{namespace="default",pod="rqdb-0",id="rqdb-4",suffrage="voter"}', values: '1x120' }
    alert_rule_test:
      - { alertname: RqliteNoMargin, eval_time: 10m, exp_alerts: [] }
  - name: of five voters two are gone
    interval: 1m
    input_series:
      - { series: 'rqlite_raft_state{namespace="default",pod="rqdb-0",state="Leader"}', values: '1x120' }
      - { series: 'rqlite_ready{namespace="default",pod="rqdb-0"}', values: '1x120' }
      - { series: 'rqlite_raft_voter{namespace="default",pod="rqdb-0"}', values: '1x120' }
      - { series: 'rqlite_ready{namespace="default",pod="rqdb-1"}', values: '1x120' }
      - { series: 'rqlite_raft_voter{namespace="default",pod="rqdb-1"}', values: '1x120' }
      - { series: 'rqlite_ready{namespace="default",pod="rqdb-2"}', values: '1x120' }
      - { series: 'rqlite_raft_voter{namespace="default",pod="rqdb-2"}', values: '1x120' }
      - { series: 'rqlite_raft_member{namespace="default",pod="rqdb-0",id="rqdb-0",suffrage="voter"}', values: '1x120' }
      - { series: 'rqlite_raft_member{namespace="default",pod="rqdb-0",id="rqdb-1",suffrage="voter"}', values: '1x120' }
      - { series: 'rqlite_raft_member{namespace="default",pod="rqdb-0",id="rqdb-2",suffrage="voter"}', values: '1x120' }
      - { series: 'rqlite_raft_member{namespace="default",pod="rqdb-0",id="rqdb-3",suffrage="voter"}', values: '1x120' }
      - { series: 'rqlite_raft_member{namespace="default",pod="rqdb-0",id="rqdb-4",suffrage="voter"}', values: '1x120' }
    alert_rule_test:
      - alertname: RqliteNoMargin
        eval_time: 10m
        exp_alerts:
          - exp_labels: { severity: critical, namespace: default, rqlite_cluster: rqdb }
            exp_annotations:
              summary: rqlite can't lose another voter
              description: >-
                Only 3 voters of rqdb in default are ready. If one more fails, writes fail.
              runbook_url: https://github.com/rqchart/rqchart/blob/main/docs/operations.md#rqlitenomargin
  - name: one lags
    interval: 1m
    input_series:
      - { series: 'rqlite_raft_commit_index{namespace="default",pod="rqdb-0"}', values: '100000x120' }
      - { series: 'rqlite_raft_applied_index{namespace="default",pod="rqdb-0"}', values: '100000x120' }
      - { series: 'rqlite_raft_commit_index{namespace="default",pod="rqdb-1"}', values: '90000x120' }
      - { series: 'rqlite_raft_applied_index{namespace="default",pod="rqdb-1"}', values: '90000x120' }
    alert_rule_test:
      - { alertname: RqliteFollowerLagging, eval_time: 3m, exp_alerts: [] }
      - alertname: RqliteFollowerLagging
        eval_time: 10m
        exp_alerts:
          - exp_labels: { severity: warning, namespace: default, rqlite_cluster: rqdb, pod: rqdb-1 }
            exp_annotations:
              summary: An rqlite node is behind
              description: >-
                rqdb-1 in default is 10000 committed log entries behind.
              runbook_url: https://github.com/rqchart/rqchart/blob/main/docs/operations.md#rqlitefollowerlagging
  - name: leaders change every minute
    interval: 1m
    input_series:
      # Minutes 45 and 46 are equal, because Prometheus 2 includes the sample at the start of a range, and Prometheus 3 doesn't.
      - { series: 'rqlite_raft_term{namespace="default",pod="rqdb-1"}', values: '0+1x44 46 46+1x74' }
    alert_rule_test:
      - alertname: RqliteLeaderChanging
        eval_time: 60m
        exp_alerts:
          - exp_labels: { severity: warning, namespace: default, rqlite_cluster: rqdb }
            exp_annotations:
              summary: rqlite elects leaders often
              description: >-
                rqdb in default had 14 elections in 15 minutes.
              runbook_url: https://github.com/rqchart/rqchart/blob/main/docs/operations.md#rqliteleaderchanging
  - name: leaders change as often as is normal
    interval: 1m
    input_series:
      - { series: 'rqlite_raft_term{namespace="default",pod="rqdb-1"}', values: '10x30 11 12 13x60' }
    alert_rule_test:
      - { alertname: RqliteLeaderChanging, eval_time: 40m, exp_alerts: [] }
  - name: a node restarts every ten minutes
    interval: 1m
    input_series:
      - { series: 'rqlite_gc_cycles_total{namespace="default",pod="rqdb-1"}', values: '1+1x9 1+1x9 1+1x9 1+1x9 1+1x9 1+1x9 1+1x9 1+1x9 1+1x9 1+1x9 1+1x9 1+1x9' }
    alert_rule_test:
      - alertname: RqliteRestarting
        eval_time: 90m
        exp_alerts:
          - exp_labels: { severity: warning, namespace: default, rqlite_cluster: rqdb, pod: rqdb-1 }
            exp_annotations:
              summary: An rqlite node keeps restarting
              description: >-
                rqlited in rqdb-1 in default started 6 times in an hour.
              runbook_url: https://github.com/rqchart/rqchart/blob/main/docs/operations.md#rqliterestarting
      - { alertname: RqliteRestarting, eval_time: 15m, exp_alerts: [] }
  - name: a node ends before its metrics are read
    interval: 1m
    input_series:
      - { series: 'kube_pod_container_status_restarts_total{namespace="default",pod="rqdb-1",container="rqlite"}', values: '0x30 0+1x5 5x60' }
      - { series: 'kube_pod_container_status_restarts_total{namespace="default",pod="rqdb-2",container="rqlite"}', values: '4x120' }
    alert_rule_test:
      - { alertname: RqliteRestarting, eval_time: 20m, exp_alerts: [] }
      - alertname: RqliteRestarting
        eval_time: 60m
        exp_alerts:
          - exp_labels: { severity: warning, namespace: default, rqlite_cluster: rqdb, pod: rqdb-1 }
            exp_annotations:
              summary: An rqlite node keeps restarting
              description: >-
                rqlited in rqdb-1 in default started 5 times in an hour.
              runbook_url: https://github.com/rqchart/rqchart/blob/main/docs/operations.md#rqliterestarting
  - name: a volume fills
    interval: 1m
    input_series:
      - { series: 'kubelet_volume_stats_used_bytes{namespace="default",persistentvolumeclaim="data-rqdb-1"}', values: '90x120' }
      - { series: 'kubelet_volume_stats_capacity_bytes{namespace="default",persistentvolumeclaim="data-rqdb-1"}', values: '100x120' }
    alert_rule_test:
      - { alertname: RqliteDiskFilling, eval_time: 5m, exp_alerts: [] }
      - alertname: RqliteDiskFilling
        eval_time: 30m
        exp_alerts:
          - exp_labels: { severity: warning, namespace: default, rqlite_cluster: rqdb, persistentvolumeclaim: data-rqdb-1 }
            exp_annotations:
              summary: An rqlite volume is nearly full
              description: >-
                data-rqdb-1 in default is 90 % full. A node without room stops.
              runbook_url: https://github.com/rqchart/rqchart/blob/main/docs/operations.md#rqlitediskfilling
  - name: the database has less than 80% of what fits
    interval: 1m
    input_series:
      - { series: 'rqlite_database_bytes{namespace="default",pod="rqdb-1"}', values: '1120000000x30' }
      - { series: 'rqlite_raft_log_bytes{namespace="default",pod="rqdb-1"}', values: '100000000x30' }
      - { series: 'rqlite_data_bytes{namespace="default",pod="rqdb-1"}', values: '2340000000x30' }
    alert_rule_test:
      - { alertname: RqliteCapacityLow, eval_time: 20m, exp_alerts: [] }
  - name: the database has more
    interval: 1m
    input_series:
      - { series: 'rqlite_database_bytes{namespace="default",pod="rqdb-1"}', values: '1140000000x30' }
      - { series: 'rqlite_raft_log_bytes{namespace="default",pod="rqdb-1"}', values: '100000000x30' }
      - { series: 'rqlite_data_bytes{namespace="default",pod="rqdb-1"}', values: '2380000000x30' }
    alert_rule_test:
      - alertname: RqliteCapacityLow
        eval_time: 20m
        exp_alerts: &low
          - exp_labels: { severity: warning, namespace: default, rqlite_cluster: rqdb }
            exp_annotations:
              summary: rqlite is running out of room for repairs or backups
              description: >-
                The database of rqdb in default has 80 % of the size that fits, or its Raft log takes half of a volume. rqchart status prints the command that makes room.
              runbook_url: https://github.com/rqchart/rqchart/blob/main/docs/operations.md#rqlitecapacitylow
  - name: the volume is a folder on a larger disk
    interval: 1m
    input_series:
      - { series: 'rqlite_database_bytes{namespace="default",pod="rqdb-1"}', values: '1140000000x30' }
      - { series: 'rqlite_raft_log_bytes{namespace="default",pod="rqdb-1"}', values: '100000000x30' }
      - { series: 'rqlite_data_bytes{namespace="default",pod="rqdb-1"}', values: '2380000000x30' }
      - { series: 'kubelet_volume_stats_available_bytes{namespace="default",persistentvolumeclaim="data-rqdb-1"}', values: '90000000000x30' }
    alert_rule_test:
      - { alertname: RqliteCapacityLow, eval_time: 20m, exp_alerts: [] }
  - name: the local disk limits the database first
    interval: 1m
    input_series:
      - { series: 'rqlite_database_bytes{namespace="default",pod="rqdb-1"}', values: '4400000000x30' }
      - { series: 'rqlite_raft_log_bytes{namespace="default",pod="rqdb-1"}', values: '100000000x30' }
      - { series: 'rqlite_data_bytes{namespace="default",pod="rqdb-1"}', values: '8900000000x30' }
      - { series: 'kubelet_volume_stats_available_bytes{namespace="default",persistentvolumeclaim="data-rqdb-1"}', values: '90000000000x30' }
    alert_rule_test:
      - { alertname: RqliteCapacityLow, eval_time: 20m, exp_alerts: *low }
  - name: the log takes room from the database
    interval: 1m
    input_series:
      - { series: 'rqlite_database_bytes{namespace="default",pod="rqdb-1"}', values: '900000000x30' }
      - { series: 'rqlite_raft_log_bytes{namespace="default",pod="rqdb-1"}', values: '4000000000x30' }
      - { series: 'rqlite_data_bytes{namespace="default",pod="rqdb-1"}', values: '5800000000x30' }
    alert_rule_test:
      - { alertname: RqliteCapacityLow, eval_time: 20m, exp_alerts: *low }
  - name: the log takes half of the volume
    interval: 1m
    input_series:
      - { series: 'rqlite_database_bytes{namespace="default",pod="rqdb-1"}', values: '10000000x30' }
      - { series: 'rqlite_raft_log_bytes{namespace="default",pod="rqdb-1"}', values: '5000000000x30' }
      - { series: 'rqlite_data_bytes{namespace="default",pod="rqdb-1"}', values: '5020000000x30' }
    alert_rule_test:
      - { alertname: RqliteCapacityLow, eval_time: 20m, exp_alerts: *low }
  - name: a certificate that is due after 40 minutes isn't renewed
    interval: 1m
    input_series:
      - { series: 'certmanager_certificate_expiration_timestamp_seconds{namespace="default",name="rqdb-node-tls"}', values: '3600x60' }
      - { series: 'certmanager_certificate_renewal_timestamp_seconds{namespace="default",name="rqdb-node-tls"}', values: '2400x60' }
    alert_rule_test:
      - { alertname: RqliteCertificateExpiring, eval_time: 49m, exp_alerts: [] }
      - alertname: RqliteCertificateExpiring
        eval_time: 55m
        exp_alerts: &overdue
          - exp_labels: { severity: warning, namespace: default, rqlite_cluster: rqdb, name: rqdb-node-tls }
            exp_annotations:
              summary: A certificate of rqlite is not renewed
              description: >-
                cert-manager should have renewed rqdb-node-tls in default. It expires in 5m 0s, and then the pods of rqdb stop working.
              runbook_url: https://github.com/rqchart/rqchart/blob/main/docs/operations.md#rqlitecertificateexpiring
  - name: the same, and Prometheus has renamed its namespace
    interval: 1m
    input_series:
      - { series: 'certmanager_certificate_expiration_timestamp_seconds{namespace="cert-manager",exported_namespace="default",name="rqdb-node-tls"}', values: '3600x60' }
      - { series: 'certmanager_certificate_renewal_timestamp_seconds{namespace="cert-manager",exported_namespace="default",name="rqdb-node-tls"}', values: '2400x60' }
    alert_rule_test:
      - { alertname: RqliteCertificateExpiring, eval_time: 55m, exp_alerts: *overdue }
  - name: the same in another namespace
    interval: 1m
    input_series:
      - { series: 'certmanager_certificate_expiration_timestamp_seconds{namespace="default",exported_namespace="other",name="rqdb-node-tls"}', values: '3600x60' }
      - { series: 'certmanager_certificate_renewal_timestamp_seconds{namespace="default",exported_namespace="other",name="rqdb-node-tls"}', values: '2400x60' }
    alert_rule_test:
      - { alertname: RqliteCertificateExpiring, eval_time: 55m, exp_alerts: [] }
  - name: a certificate is issued late, and renewed in time
    interval: 1m
    input_series:
      - { series: 'certmanager_certificate_expiration_timestamp_seconds{namespace="default",name="rqdb-node-tls"}', values: '0x9 3600x30 6000x20' }
      - { series: 'certmanager_certificate_renewal_timestamp_seconds{namespace="default",name="rqdb-node-tls"}', values: '0x9 2400x30 4800x20' }
    alert_rule_test:
      - { alertname: RqliteCertificateExpiring, eval_time: 8m, exp_alerts: [] }
      - { alertname: RqliteCertificateExpiring, eval_time: 55m, exp_alerts: [] }
  - name: snapshots fail every ten minutes
    interval: 1m
    input_series:
      - { series: 'rqlite_snapshots_failed_total{namespace="default",pod="rqdb-1"}', values: '0x9 1x9 2x9 3x9 4x9 5x9 6x9 7x9 8x9 9x9 10x9 11x9' }
      - { series: 'rqlite_snapshot_persists_failed_total{namespace="default",pod="rqdb-1"}', values: '0x120' }
    alert_rule_test:
      - { alertname: RqliteSnapshotFailing, eval_time: 10m, exp_alerts: [] }
      - alertname: RqliteSnapshotFailing
        eval_time: 100m
        exp_alerts:
          - exp_labels: { severity: warning, namespace: default, rqlite_cluster: rqdb, pod: rqdb-1 }
            exp_annotations:
              summary: rqlite snapshots fail
              description: >-
                rqdb-1 in default failed to take 6 snapshots in an hour, so its log and its WAL keep growing.
              runbook_url: https://github.com/rqchart/rqchart/blob/main/docs/operations.md#rqlitesnapshotfailing
  - name: a WAL grows
    interval: 1m
    input_series:
      - { series: 'rqlite_wal_bytes{namespace="default",pod="rqdb-1"}', values: '536870912x120' }
    alert_rule_test:
      - { alertname: RqliteWalLarge, eval_time: 20m, exp_alerts: [] }
      - alertname: RqliteWalLarge
        eval_time: 60m
        exp_alerts:
          - exp_labels: { severity: warning, namespace: default, rqlite_cluster: rqdb, pod: rqdb-1 }
            exp_annotations:
              summary: SQLite's WAL is large
              description: >-
                The WAL of rqdb-1 in default has 512MiB, because no snapshot empties it.
              runbook_url: https://github.com/rqchart/rqchart/blob/main/docs/operations.md#rqlitewallarge
  - name: backups ended
    interval: 4m
    input_series:
      - { series: 'rqlite_backup_uploads_total{namespace="default",pod="rqdb-0"}', values: '0+1x300 300x1000' }
      - { series: 'rqlite_backup_uploads_unchanged_total{namespace="default",pod="rqdb-0"}', values: '0x1300' }
      - { series: 'rqlite_backup_uploads_same_total{namespace="default",pod="rqdb-0"}', values: '0x1300' }
    alert_rule_test:
      - { alertname: RqliteBackupOld, eval_time: 30h, exp_alerts: [] }
      - alertname: RqliteBackupOld
        eval_time: 80h
        exp_alerts:
          - exp_labels: { severity: warning, namespace: default, rqlite_cluster: rqdb }
            exp_annotations:
              summary: rqlite was not backed up
              description: >-
                The last backup of rqdb in default has failed or is too old, or its CronJob is gone.
              runbook_url: https://github.com/rqchart/rqchart/blob/main/docs/operations.md#rqlitebackupold
  - name: nothing changes, so that there is nothing to store
    interval: 4m
    input_series:
      - { series: 'rqlite_backup_uploads_total{namespace="default",pod="rqdb-0"}', values: '0x1300' }
      - { series: 'rqlite_backup_uploads_unchanged_total{namespace="default",pod="rqdb-0"}', values: '0+1x1300' }
      - { series: 'rqlite_backup_uploads_same_total{namespace="default",pod="rqdb-0"}', values: '0x1300' }
    alert_rule_test:
      - { alertname: RqliteBackupOld, eval_time: 80h, exp_alerts: [] }
  - name: a new release cannot have backups
    interval: 4m
    input_series:
      - { series: 'rqlite_backup_uploads_total{namespace="default",pod="rqdb-0"}', values: '0x300' }
      - { series: 'rqlite_backup_uploads_unchanged_total{namespace="default",pod="rqdb-0"}', values: '0x300' }
      - { series: 'rqlite_backup_uploads_same_total{namespace="default",pod="rqdb-0"}', values: '0x300' }
    alert_rule_test:
      - { alertname: RqliteBackupOld, eval_time: 15h, exp_alerts: [] }
  - name: changes wait
    interval: 1m
    input_series:
      - { series: 'rqlite_cdc_queue_events{namespace="default",pod="rqdb-1"}', values: '20000x120' }
    alert_rule_test:
      - { alertname: RqliteCdcBacklog, eval_time: 5m, exp_alerts: [] }
      - alertname: RqliteCdcBacklog
        eval_time: 30m
        exp_alerts:
          - exp_labels: { severity: warning, namespace: default, rqlite_cluster: rqdb, pod: rqdb-1 }
            exp_annotations:
              summary: rqlite can't send its changes
              description: >-
                20000 batches of changes are waiting on rqdb-1 in default, and take up its disk.
              runbook_url: https://github.com/rqchart/rqchart/blob/main/docs/operations.md#rqlitecdcbacklog
  - name: changes are given up
    interval: 1m
    input_series:
      - { series: 'rqlite_cdc_dropped_total{namespace="default",pod="rqdb-1"}', values: '0x30 2x30' }
    alert_rule_test:
      - { alertname: RqliteCdcDropping, eval_time: 20m, exp_alerts: [] }
      - alertname: RqliteCdcDropping
        eval_time: 35m
        exp_alerts:
          - exp_labels: { severity: critical, namespace: default, rqlite_cluster: rqdb, pod: rqdb-1 }
            exp_annotations:
              summary: rqlite has dropped changes
              description: >-
                rqdb-1 in default has dropped 2 batches of changes. Their receiver will never get them.
              runbook_url: https://github.com/rqchart/rqchart/blob/main/docs/operations.md#rqlitecdcdropping
      - { alertname: RqliteCdcDropping, eval_time: 50m, exp_alerts: [] }
  # The job runs at 100,000 s and has an hour.
  - name: a scheduled backup fails
    interval: 1m
    input_series:
      - { series: 'kube_cronjob_created{namespace="default",cronjob="rqdb-backup"}', values: '0x3000' }
      - { series: 'kube_cronjob_status_last_schedule_time{namespace="default",cronjob="rqdb-backup"}', values: '_x1667 100000x1300' }
      - { series: 'kube_cronjob_next_schedule_time{namespace="default",cronjob="rqdb-backup"}', values: '100000x1667 186400x1300' }
    alert_rule_test:
      - { alertname: RqliteBackupOld, eval_time: 1700m, exp_alerts: [] }
      - alertname: RqliteBackupOld
        eval_time: 1750m
        exp_alerts:
          - exp_labels: { severity: warning, namespace: default, rqlite_cluster: rqdb, cronjob: rqdb-backup }
            exp_annotations:
              summary: rqlite was not backed up
              description: >-
                The last backup of rqdb in default has failed or is too old, or its CronJob is gone.
              runbook_url: https://github.com/rqchart/rqchart/blob/main/docs/operations.md#rqlitebackupold
  - name: a scheduled backup succeeds
    interval: 1m
    input_series:
      - { series: 'kube_cronjob_created{namespace="default",cronjob="rqdb-backup"}', values: '0x3000' }
      - { series: 'kube_cronjob_status_last_schedule_time{namespace="default",cronjob="rqdb-backup"}', values: '_x1667 100000x1300' }
      - { series: 'kube_cronjob_status_last_successful_time{namespace="default",cronjob="rqdb-backup"}', values: '_x1670 100120x1300' }
      - { series: 'kube_cronjob_next_schedule_time{namespace="default",cronjob="rqdb-backup"}', values: '100000x1667 186400x1300' }
    alert_rule_test:
      - { alertname: RqliteBackupOld, eval_time: 1750m, exp_alerts: [] }
  - name: no job starts for a scheduled backup
    interval: 1m
    input_series:
      - { series: 'kube_cronjob_created{namespace="default",cronjob="rqdb-backup"}', values: '0x3000' }
      - { series: 'kube_cronjob_next_schedule_time{namespace="default",cronjob="rqdb-backup"}', values: '100000x3000' }
    alert_rule_test:
      - alertname: RqliteBackupOld
        eval_time: 1750m
        exp_alerts:
          - exp_labels: { severity: warning, namespace: default, rqlite_cluster: rqdb, cronjob: rqdb-backup }
            exp_annotations:
              summary: rqlite was not backed up
              description: >-
                The last backup of rqdb in default has failed or is too old, or its CronJob is gone.
              runbook_url: https://github.com/rqchart/rqchart/blob/main/docs/operations.md#rqlitebackupold
  - name: the CronJob is suspended
    interval: 4m
    input_series:
      - { series: 'kube_cronjob_created{namespace="default",cronjob="rqdb-backup"}', values: '0x500' }
      - { series: 'kube_cronjob_status_last_successful_time{namespace="default",cronjob="rqdb-backup"}', values: '7200x500' }
      - { series: 'kube_cronjob_spec_suspend{namespace="default",cronjob="rqdb-backup"}', values: '1x500' }
    alert_rule_test:
      - { alertname: RqliteBackupOld, eval_time: 25h, exp_alerts: [] }
      - alertname: RqliteBackupOld
        eval_time: 27h
        exp_alerts:
          - exp_labels: { severity: warning, namespace: default, rqlite_cluster: rqdb, cronjob: rqdb-backup }
            exp_annotations:
              summary: rqlite was not backed up
              description: >-
                The last backup of rqdb in default has failed or is too old, or its CronJob is gone.
              runbook_url: https://github.com/rqchart/rqchart/blob/main/docs/operations.md#rqlitebackupold
  - name: the only CronJob is deleted
    interval: 4m
    input_series:
      - { series: 'kube_cronjob_created{namespace="default",cronjob="rqdb-backup"}', values: '0x15' }
      - { series: 'kube_statefulset_replicas{namespace="default",statefulset="rqdb"}', values: '3x100' }
    alert_rule_test:
      - { alertname: RqliteBackupOld, eval_time: 1h, exp_alerts: [] }
      - alertname: RqliteBackupOld
        eval_time: 2h
        exp_alerts:
          - exp_labels: { severity: warning, namespace: default, rqlite_cluster: rqdb, cronjob: rqdb-backup }
            exp_annotations:
              summary: rqlite was not backed up
              description: >-
                The last backup of rqdb in default has failed or is too old, or its CronJob is gone.
              runbook_url: https://github.com/rqchart/rqchart/blob/main/docs/operations.md#rqlitebackupold
  - name: the CronJob was never created
    interval: 4m
    input_series:
      - { series: 'kube_cronjob_created{namespace="other",cronjob="report"}', values: '0x100' }
      - { series: 'kube_statefulset_replicas{namespace="default",statefulset="rqdb"}', values: '3x100' }
    alert_rule_test:
      - alertname: RqliteBackupOld
        eval_time: 2h
        exp_alerts:
          - exp_labels: { severity: warning, namespace: default, rqlite_cluster: rqdb, cronjob: rqdb-backup }
            exp_annotations:
              summary: rqlite was not backed up
              description: >-
                The last backup of rqdb in default has failed or is too old, or its CronJob is gone.
              runbook_url: https://github.com/rqchart/rqchart/blob/main/docs/operations.md#rqlitebackupold
  - name: kube-state-metrics ends
    interval: 4m
    input_series:
      - { series: 'kube_cronjob_created{namespace="default",cronjob="rqdb-backup"}', values: '0x15' }
      - { series: 'kube_statefulset_replicas{namespace="default",statefulset="rqdb"}', values: '3x15' }
    alert_rule_test:
      - { alertname: RqliteBackupOld, eval_time: 2h, exp_alerts: [] }
  - name: kube-state-metrics watches no CronJobs
    interval: 4m
    input_series:
      - { series: 'kube_statefulset_replicas{namespace="default",statefulset="rqdb"}', values: '3x100' }
    alert_rule_test:
      - { alertname: RqliteBackupOld, eval_time: 2h, exp_alerts: [] }
  - name: kube-state-metrics watches other namespaces
    interval: 4m
    input_series:
      - { series: 'kube_cronjob_created{namespace="other",cronjob="report"}', values: '0x100' }
    alert_rule_test:
      - { alertname: RqliteBackupOld, eval_time: 2h, exp_alerts: [] }
