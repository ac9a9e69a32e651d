# promtool test rules alerts.test.yml
# One minute is the default interval of Prometheus. In the tests without a name, each series is healthy for ten minutes, then fails.
rule_files: [alerts.yml]
evaluation_interval: 1m
tests:
  - interval: 1m
    input_series:
      - { series: 'up{job="vexor"}', values: 1x10 0x20 }
    promql_expr_test:
      - { eval_time: 9m, expr: ALERTS, exp_samples: [] }
      - { eval_time: 20m, expr: 'count(ALERTS{alertname="VexorTargetDown", alertstate="firing"})', exp_samples: [{ labels: '{}', value: 1 }] }
  - interval: 1m
    input_series:
      - { series: 'vexor_node_up{node="a"}', values: 1x10 0x20 }
    promql_expr_test:
      - { eval_time: 9m, expr: ALERTS, exp_samples: [] }
      - { eval_time: 20m, expr: 'count(ALERTS{alertname="VexorNodeGone", alertstate="firing"})', exp_samples: [{ labels: '{}', value: 1 }] }
  - interval: 1m
    input_series:
      - { series: 'vexor_ready', values: 1x10 0x20 }
    promql_expr_test:
      - { eval_time: 9m, expr: ALERTS, exp_samples: [] }
      - { eval_time: 20m, expr: 'count(ALERTS{alertname="VexorNotReady", alertstate="firing"})', exp_samples: [{ labels: '{}', value: 1 }] }
  - interval: 1m
    input_series:
      - { series: 'vexor_tvu_kept_total', values: 0+9x10 90x20 }
    promql_expr_test:
      - { eval_time: 9m, expr: ALERTS, exp_samples: [] }
      - { eval_time: 20m, expr: 'count(ALERTS{alertname="VexorNoShreds", alertstate="firing"})', exp_samples: [{ labels: '{}', value: 1 }] }
  - interval: 1m
    input_series:
      - { series: 'vexor_tvu_blocks_complete_total', values: 0+9x10 90x20 }
    promql_expr_test:
      - { eval_time: 9m, expr: ALERTS, exp_samples: [] }
      - { eval_time: 20m, expr: 'count(ALERTS{alertname="VexorNoBlocks", alertstate="firing"})', exp_samples: [{ labels: '{}', value: 1 }] }
  - interval: 1m
    input_series:
      - { series: 'vexor_final_slot', values: 0+9x10 90x20 }
    promql_expr_test:
      - { eval_time: 9m, expr: ALERTS, exp_samples: [] }
      - { eval_time: 20m, expr: 'count(ALERTS{alertname="VexorNothingFinal", alertstate="firing"})', exp_samples: [{ labels: '{}', value: 1 }] }
  - interval: 1m
    input_series:
      - { series: 'vexor_slot_lag_slots', values: 2x10 200x20 }
    promql_expr_test:
      - { eval_time: 9m, expr: ALERTS, exp_samples: [] }
      - { eval_time: 20m, expr: 'count(ALERTS{alertname="VexorBehind", alertstate="firing"})', exp_samples: [{ labels: '{}', value: 1 }] }
  - interval: 1m
    input_series:
      - { series: 'vexor_component_state{component="ledger", state="degraded"}', values: _x10 1x20 }
      - { series: 'vexor_ready', values: 1x10 0x20 }
    promql_expr_test:
      - { eval_time: 9m, expr: ALERTS, exp_samples: [] }
      - { eval_time: 20m, expr: 'count(ALERTS{alertname="VexorLedgerWriteFailed", alertstate="firing"})', exp_samples: [{ labels: '{}', value: 1 }] }
  - interval: 1m
    input_series:
      - { series: 'vexor_component_state{component="output events", state="degraded"}', values: _x10 1x20 }
    promql_expr_test:
      - { eval_time: 9m, expr: ALERTS, exp_samples: [] }
      - { eval_time: 20m, expr: 'count(ALERTS{alertname="VexorOutputFailed", alertstate="firing"})', exp_samples: [{ labels: '{}', value: 1 }] }
  - interval: 1m
    input_series:
      - { series: 'vexor_component_state{component="Leaders", state="degraded"}', values: _x10 1x20 }
    promql_expr_test:
      - { eval_time: 9m, expr: ALERTS, exp_samples: [] }
      - { eval_time: 20m, expr: 'count(ALERTS{alertname="VexorRpcDown", alertstate="firing"})', exp_samples: [{ labels: '{}', value: 1 }] }
  - interval: 1m
    input_series:
      - { series: 'vexor_component_state{component="nats", state="degraded"}', values: _x10 1x20 }
    promql_expr_test:
      - { eval_time: 9m, expr: ALERTS, exp_samples: [] }
      - { eval_time: 20m, expr: 'count(ALERTS{alertname="VexorNatsDown", alertstate="firing"})', exp_samples: [{ labels: '{}', value: 1 }] }
  - interval: 1m
    input_series:
      - { series: 'vexor_component_state{component="MASQUE", state="off"}', values: _x10 1x20 }
    promql_expr_test:
      - { eval_time: 9m, expr: ALERTS, exp_samples: [] }
      - { eval_time: 20m, expr: 'count(ALERTS{alertname="VexorProxyDown", alertstate="firing"})', exp_samples: [{ labels: '{}', value: 1 }] }
  - interval: 1m
    input_series:
      - { series: vexor_proxy_dropped_client_send_queue_full_total, values: 0x10 0+1200x20 }
    promql_expr_test:
      - { eval_time: 9m, expr: ALERTS, exp_samples: [] }
      - { eval_time: 20m, expr: 'count(ALERTS{alertname="VexorTunnelDrops", alertstate="firing"})', exp_samples: [{ labels: '{}', value: 1 }] }
  - interval: 1m
    input_series:
      - { series: 'vexor_component_state{component="TVU", state="degraded"}', values: _x10 1x20 }
    promql_expr_test:
      - { eval_time: 9m, expr: ALERTS, exp_samples: [] }
      - { eval_time: 20m, expr: 'count(ALERTS{alertname="VexorPartDegraded", alertstate="firing"})', exp_samples: [{ labels: '{}', value: 1 }] }
  - interval: 1m
    input_series:
      - { series: 'vexor_dropped_packets_total{reason="r"}', values: 0x10 0+900x20 }
    promql_expr_test:
      - { eval_time: 9m, expr: ALERTS, exp_samples: [] }
      - { eval_time: 20m, expr: 'count(ALERTS{alertname="VexorDropsPackets", alertstate="firing"})', exp_samples: [{ labels: '{}', value: 1 }] }
  - interval: 1m
    input_series:
      - { series: 'vexor_transaction_steps_total{step="expired"}', values: 0x10 0+50x20 }
      - { series: 'vexor_transaction_steps_total{step="accepted"}', values: 0+100x30 }
    promql_expr_test:
      - { eval_time: 9m, expr: ALERTS, exp_samples: [] }
      - { eval_time: 20m, expr: 'count(ALERTS{alertname="VexorTransactionsExpire", alertstate="firing"})', exp_samples: [{ labels: '{}', value: 1 }] }
  - interval: 1m
    input_series:
      - { series: 'process_open_fds{job="vexor"}', values: 9x10 60000x20 }
    promql_expr_test:
      - { eval_time: 9m, expr: ALERTS, exp_samples: [] }
      - { eval_time: 20m, expr: 'count(ALERTS{alertname="VexorDescriptorsGrow", alertstate="firing"})', exp_samples: [{ labels: '{}', value: 1 }] }
  - interval: 1m
    input_series:
      - { series: 'vexor_component_finality_behind_slots', values: _x10 0x20 }
    promql_expr_test:
      - { eval_time: 9m, expr: ALERTS, exp_samples: [] }
      - { eval_time: 20m, expr: 'count(ALERTS{alertname="VexorNothingFinal", alertstate="firing"})', exp_samples: [{ labels: '{}', value: 1 }] }
  - interval: 1m
    input_series:
      - { series: 'vexor_component_nats_lag_slots', values: 2x10 60x20 }
    promql_expr_test:
      - { eval_time: 9m, expr: ALERTS, exp_samples: [] }
      - { eval_time: 20m, expr: 'count(ALERTS{alertname="VexorNatsBehind", alertstate="firing"})', exp_samples: [{ labels: '{}', value: 1 }] }
  - interval: 1m
    input_series:
      - { series: 'vexor_component_state{component="certificate", state="degraded"}', values: _x10 1x20 }
    promql_expr_test:
      - { eval_time: 9m, expr: ALERTS, exp_samples: [] }
      - { eval_time: 20m, expr: 'count(ALERTS{alertname="VexorCertificateExpires", alertstate="firing"})', exp_samples: [{ labels: '{}', value: 1 }] }
  - name: a failed ledger read is not a failed write
    interval: 1m
    input_series:
      - { series: 'vexor_component_state{component="ledger", state="degraded"}', values: 1x20 }
      - { series: 'vexor_ready', values: 1x20 }
    promql_expr_test:
      - { eval_time: 20m, expr: 'count by (alertname) (ALERTS{alertstate="firing"})', exp_samples: [{ labels: '{alertname="VexorPartDegraded"}', value: 1 }] }
  - name: each loss counter fires its alert in the first scrape of a process, for 15 minutes
    interval: 1m
    input_series:
      - { series: 'process_start_time_seconds{instance="0"}', values: _x10 600x30 }
      - { series: 'vexor_final_gaps_total{instance="0"}', values: _x10 1x30 }
      - { series: 'process_start_time_seconds{instance="1"}', values: _x10 600x30 }
      - { series: 'vexor_component_streams_gaps{instance="1"}', values: _x10 1x30 }
      - { series: 'process_start_time_seconds{instance="2"}', values: _x10 600x30 }
      - { series: 'vexor_component_nats_gaps{instance="2"}', values: _x10 1x30 }
      - { series: 'process_start_time_seconds{instance="3"}', values: _x10 600x30 }
      - { series: 'vexor_component_nats_lost_slots{instance="3"}', values: _x10 1x30 }
      - { series: 'process_start_time_seconds{instance="4"}', values: _x10 600x30 }
      - { series: 'vexor_component_ledger_blocks_lost{instance="4"}', values: _x10 1x30 }
      - { series: 'process_start_time_seconds{instance="5"}', values: _x10 600x30 }
      - { series: 'vexor_component_formats_unknown_markers{instance="5"}', values: _x10 1x30 }
      - { series: 'process_start_time_seconds{instance="6"}', values: _x10 600x30 }
      - { series: 'vexor_component_formats_unreadable_batches{instance="6"}', values: _x10 1x30 }
      - { series: 'process_start_time_seconds{instance="7"}', values: _x10 600x30 }
      - { series: 'vexor_component_streams_unknown_formats{instance="7"}', values: _x10 1x30 }
      - { series: 'process_start_time_seconds{instance="8"}', values: _x10 600x30 }
      - { series: 'vexor_component_formats_invalid_poh{instance="8"}', values: _x10 1x30 }
    promql_expr_test:
      - { eval_time: 9m, expr: ALERTS, exp_samples: [] }
      - { eval_time: 10m, expr: 'count by (alertname) (ALERTS{alertstate="firing"})', exp_samples: [{ labels: '{alertname="VexorChainGap"}', value: 1 }, { labels: '{alertname="VexorStreamGap"}', value: 1 }, { labels: '{alertname="VexorNatsLostSlots"}', value: 2 }, { labels: '{alertname="VexorLedgerBlocksLost"}', value: 1 }, { labels: '{alertname="VexorUnknownFormat"}', value: 4 }] }
      - { eval_time: 24m, expr: 'count by (alertname) (ALERTS{alertstate="firing"})', exp_samples: [{ labels: '{alertname="VexorChainGap"}', value: 1 }, { labels: '{alertname="VexorStreamGap"}', value: 1 }, { labels: '{alertname="VexorNatsLostSlots"}', value: 2 }, { labels: '{alertname="VexorLedgerBlocksLost"}', value: 1 }, { labels: '{alertname="VexorUnknownFormat"}', value: 4 }] }
      - { eval_time: 26m, expr: ALERTS, exp_samples: [] }
  - name: each loss of a running process
    interval: 1m
    input_series:
      - { series: 'process_start_time_seconds', values: 1x60 }
      - { series: 'vexor_final_gaps_total', values: 0x9 1x29 2x20 }
    promql_expr_test:
      - { eval_time: 9m, expr: ALERTS, exp_samples: [] }
      - { eval_time: 10m, expr: 'count by (alertname) (ALERTS{alertstate="firing"})', exp_samples: [{ labels: '{alertname="VexorChainGap"}', value: 1 }] }
      - { eval_time: 39m, expr: ALERTS, exp_samples: [] }
      - { eval_time: 40m, expr: 'count by (alertname) (ALERTS{alertstate="firing"})', exp_samples: [{ labels: '{alertname="VexorChainGap"}', value: 1 }] }
      - { eval_time: 56m, expr: ALERTS, exp_samples: [] }
  - name: a restart between two scrapes, from the same value
    interval: 1m
    input_series:
      - { series: 'process_start_time_seconds', values: 1x29 1790x30 }
      - { series: 'vexor_final_gaps_total', values: 1x29 1x30 }
    promql_expr_test:
      - { eval_time: 29m, expr: ALERTS, exp_samples: [] }
      - { eval_time: 30m, expr: 'count by (alertname) (ALERTS{alertstate="firing"})', exp_samples: [{ labels: '{alertname="VexorChainGap"}', value: 1 }] }
      - { eval_time: 46m, expr: ALERTS, exp_samples: [] }
  - name: a restart between two scrapes, from a higher value
    interval: 1m
    input_series:
      - { series: 'process_start_time_seconds', values: 1x29 1790x30 }
      - { series: 'vexor_final_gaps_total', values: 5x29 1x30 }
    promql_expr_test:
      - { eval_time: 29m, expr: ALERTS, exp_samples: [] }
      - { eval_time: 30m, expr: 'count by (alertname) (ALERTS{alertstate="firing"})', exp_samples: [{ labels: '{alertname="VexorChainGap"}', value: 1 }] }
      - { eval_time: 46m, expr: ALERTS, exp_samples: [] }
  - name: a long start-up, during which only the process metrics exist
    interval: 1m
    input_series:
      - { series: 'process_start_time_seconds', values: 1x29 1790x60 }
      - { series: 'vexor_final_gaps_total', values: 1x29 stale _x29 1x30 }
    promql_expr_test:
      - { eval_time: 59m, expr: ALERTS, exp_samples: [] }
      - { eval_time: 60m, expr: 'count by (alertname) (ALERTS{alertstate="firing"})', exp_samples: [{ labels: '{alertname="VexorChainGap"}', value: 1 }] }
      - { eval_time: 76m, expr: ALERTS, exp_samples: [] }
  - name: a restart without a loss
    interval: 1m
    input_series:
      - { series: 'process_start_time_seconds', values: 1x29 1790x30 }
      - { series: 'vexor_final_gaps_total', values: 1x29 0x30 }
    promql_expr_test:
      - { eval_time: 30m, expr: ALERTS, exp_samples: [] }
      - { eval_time: 45m, expr: ALERTS, exp_samples: [] }
  - name: a restart does not end the alert
    interval: 1m
    input_series:
      - { series: 'process_start_time_seconds', values: 1x10 650x30 }
      - { series: 'vexor_final_gaps_total', values: 0x9 1 0x30 }
    promql_expr_test:
      - { eval_time: 20m, expr: 'count by (alertname) (ALERTS{alertstate="firing"})', exp_samples: [{ labels: '{alertname="VexorChainGap"}', value: 1 }] }
      - { eval_time: 26m, expr: ALERTS, exp_samples: [] }
  - name: failed scrapes do not repeat an old loss
    interval: 1m
    input_series:
      - { series: 'process_start_time_seconds', values: 1x29 stale _x59 1x30 }
      - { series: 'vexor_final_gaps_total', values: 1x29 stale _x59 1x30 }
    promql_expr_test:
      - { eval_time: 45m, expr: ALERTS, exp_samples: [] }
      - { eval_time: 90m, expr: ALERTS, exp_samples: [] }
      - { eval_time: 100m, expr: ALERTS, exp_samples: [] }
  - name: a loss during failed scrapes
    interval: 1m
    input_series:
      - { series: 'process_start_time_seconds', values: 1x29 stale _x59 1x30 }
      - { series: 'vexor_final_gaps_total', values: 1x29 stale _x59 2x30 }
    promql_expr_test:
      - { eval_time: 89m, expr: ALERTS, exp_samples: [] }
      - { eval_time: 90m, expr: 'count by (alertname) (ALERTS{alertstate="firing"})', exp_samples: [{ labels: '{alertname="VexorChainGap"}', value: 1 }] }
      - { eval_time: 106m, expr: ALERTS, exp_samples: [] }
  - name: behind an aggregator, only the restarted node fires
    interval: 1m
    input_series:
      - { series: 'process_start_time_seconds{instance="x"}', values: 1x29 1795x30 }
      - { series: 'process_start_time_seconds{instance="x", node="a"}', values: 1x29 stale _x4 2090x30 }
      - { series: 'vexor_final_gaps_total{instance="x", node="a"}', values: 1x29 stale _x4 1x30 }
      - { series: 'process_start_time_seconds{instance="x", node="b"}', values: 1x60 }
      - { series: 'vexor_final_gaps_total{instance="x", node="b"}', values: 1x60 }
    promql_expr_test:
      - { eval_time: 34m, expr: ALERTS, exp_samples: [] }
      - { eval_time: 35m, expr: ALERTS, exp_samples: [{ labels: 'ALERTS{alertname="VexorChainGap", alertstate="firing", severity="critical", instance="x", node="a"}', value: 1 }] }
      - { eval_time: 51m, expr: ALERTS, exp_samples: [] }
