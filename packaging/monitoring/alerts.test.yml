# promtool test rules alerts.test.yml
# Each series is healthy for ten minutes, then fails.
rule_files: [alerts.yml]
evaluation_interval: 30s
tests:
  - interval: 30s
    input_series:
      - { series: 'up{job="vexor"}', values: 1x20 0x40 }
    promql_expr_test:
      - { eval_time: 9m, expr: ALERTS, exp_samples: [] }
      - { eval_time: 20m, expr: 'count(ALERTS{alertname="VexorTargetDown", alertstate="firing"})', exp_samples: [{ labels: '{}', value: 1 }] }
  - interval: 30s
    input_series:
      - { series: 'vexor_node_up{node="a"}', values: 1x20 0x40 }
    promql_expr_test:
      - { eval_time: 9m, expr: ALERTS, exp_samples: [] }
      - { eval_time: 20m, expr: 'count(ALERTS{alertname="VexorNodeGone", alertstate="firing"})', exp_samples: [{ labels: '{}', value: 1 }] }
  - interval: 30s
    input_series:
      - { series: 'vexor_ready', values: 1x20 0x40 }
    promql_expr_test:
      - { eval_time: 9m, expr: ALERTS, exp_samples: [] }
      - { eval_time: 20m, expr: 'count(ALERTS{alertname="VexorNotReady", alertstate="firing"})', exp_samples: [{ labels: '{}', value: 1 }] }
  - interval: 30s
    input_series:
      - { series: 'vexor_tvu_kept_total', values: 0+9x20 180x40 }
    promql_expr_test:
      - { eval_time: 9m, expr: ALERTS, exp_samples: [] }
      - { eval_time: 20m, expr: 'count(ALERTS{alertname="VexorNoShreds", alertstate="firing"})', exp_samples: [{ labels: '{}', value: 1 }] }
  - interval: 30s
    input_series:
      - { series: 'vexor_tvu_blocks_complete_total', values: 0+9x20 180x40 }
    promql_expr_test:
      - { eval_time: 9m, expr: ALERTS, exp_samples: [] }
      - { eval_time: 20m, expr: 'count(ALERTS{alertname="VexorNoBlocks", alertstate="firing"})', exp_samples: [{ labels: '{}', value: 1 }] }
  - interval: 30s
    input_series:
      - { series: 'vexor_final_slot', values: 0+9x20 180x40 }
    promql_expr_test:
      - { eval_time: 9m, expr: ALERTS, exp_samples: [] }
      - { eval_time: 20m, expr: 'count(ALERTS{alertname="VexorNothingFinal", alertstate="firing"})', exp_samples: [{ labels: '{}', value: 1 }] }
  - interval: 30s
    input_series:
      - { series: 'vexor_slot_lag_slots', values: 2x20 200x40 }
    promql_expr_test:
      - { eval_time: 9m, expr: ALERTS, exp_samples: [] }
      - { eval_time: 20m, expr: 'count(ALERTS{alertname="VexorBehind", alertstate="firing"})', exp_samples: [{ labels: '{}', value: 1 }] }
  - interval: 30s
    input_series:
      - { series: 'vexor_component_state{component="ledger", state="degraded"}', values: _x20 1x40 }
    promql_expr_test:
      - { eval_time: 9m, expr: ALERTS, exp_samples: [] }
      - { eval_time: 20m, expr: 'count(ALERTS{alertname="VexorLedgerWriteFailed", alertstate="firing"})', exp_samples: [{ labels: '{}', value: 1 }] }
  - interval: 30s
    input_series:
      - { series: 'vexor_component_state{component="output events", state="degraded"}', values: _x20 1x40 }
    promql_expr_test:
      - { eval_time: 9m, expr: ALERTS, exp_samples: [] }
      - { eval_time: 20m, expr: 'count(ALERTS{alertname="VexorOutputFailed", alertstate="firing"})', exp_samples: [{ labels: '{}', value: 1 }] }
  - interval: 30s
    input_series:
      - { series: 'vexor_component_state{component="Leaders", state="degraded"}', values: _x20 1x40 }
    promql_expr_test:
      - { eval_time: 9m, expr: ALERTS, exp_samples: [] }
      - { eval_time: 20m, expr: 'count(ALERTS{alertname="VexorRpcDown", alertstate="firing"})', exp_samples: [{ labels: '{}', value: 1 }] }
  - interval: 30s
    input_series:
      - { series: 'vexor_component_state{component="nats", state="degraded"}', values: _x20 1x40 }
    promql_expr_test:
      - { eval_time: 9m, expr: ALERTS, exp_samples: [] }
      - { eval_time: 20m, expr: 'count(ALERTS{alertname="VexorNatsDown", alertstate="firing"})', exp_samples: [{ labels: '{}', value: 1 }] }
  - interval: 30s
    input_series:
      - { series: 'vexor_component_state{component="MASQUE", state="off"}', values: _x20 1x40 }
    promql_expr_test:
      - { eval_time: 9m, expr: ALERTS, exp_samples: [] }
      - { eval_time: 20m, expr: 'count(ALERTS{alertname="VexorProxyDown", alertstate="firing"})', exp_samples: [{ labels: '{}', value: 1 }] }
  - interval: 30s
    input_series:
      - { series: 'vexor_component_state{component="TVU", state="degraded"}', values: _x20 1x40 }
    promql_expr_test:
      - { eval_time: 9m, expr: ALERTS, exp_samples: [] }
      - { eval_time: 20m, expr: 'count(ALERTS{alertname="VexorPartDegraded", alertstate="firing"})', exp_samples: [{ labels: '{}', value: 1 }] }
  - interval: 30s
    input_series:
      - { series: 'vexor_dropped_packets_total{reason="r"}', values: 0x20 0+900x40 }
    promql_expr_test:
      - { eval_time: 9m, expr: ALERTS, exp_samples: [] }
      - { eval_time: 20m, expr: 'count(ALERTS{alertname="VexorDropsPackets", alertstate="firing"})', exp_samples: [{ labels: '{}', value: 1 }] }
  - interval: 30s
    input_series:
      - { series: 'vexor_transaction_steps_total{step="expired"}', values: 0x20 0+50x40 }
      - { series: 'vexor_transaction_steps_total{step="accepted"}', values: 0+100x60 }
    promql_expr_test:
      - { eval_time: 9m, expr: ALERTS, exp_samples: [] }
      - { eval_time: 20m, expr: 'count(ALERTS{alertname="VexorTransactionsExpire", alertstate="firing"})', exp_samples: [{ labels: '{}', value: 1 }] }
  - interval: 30s
    input_series:
      - { series: 'process_open_fds{job="vexor"}', values: 9x20 60000x40 }
    promql_expr_test:
      - { eval_time: 9m, expr: ALERTS, exp_samples: [] }
      - { eval_time: 20m, expr: 'count(ALERTS{alertname="VexorDescriptorsGrow", alertstate="firing"})', exp_samples: [{ labels: '{}', value: 1 }] }
  - interval: 30s
    input_series:
      - { series: 'vexor_component_finality_behind_slots', values: _x20 0x40 }
    promql_expr_test:
      - { eval_time: 9m, expr: ALERTS, exp_samples: [] }
      - { eval_time: 20m, expr: 'count(ALERTS{alertname="VexorNothingFinal", alertstate="firing"})', exp_samples: [{ labels: '{}', value: 1 }] }
  - interval: 30s
    input_series:
      - { series: 'vexor_final_gaps_total', values: 0x20 1x40 }
    promql_expr_test:
      - { eval_time: 9m, expr: ALERTS, exp_samples: [] }
      - { eval_time: 20m, expr: 'count(ALERTS{alertname="VexorChainGap", alertstate="firing"})', exp_samples: [{ labels: '{}', value: 1 }] }
  - interval: 30s
    input_series:
      - { series: 'vexor_component_streams_gaps', values: 0x20 1x40 }
    promql_expr_test:
      - { eval_time: 9m, expr: ALERTS, exp_samples: [] }
      - { eval_time: 20m, expr: 'count(ALERTS{alertname="VexorStreamGap", alertstate="firing"})', exp_samples: [{ labels: '{}', value: 1 }] }
  - interval: 30s
    input_series:
      - { series: 'vexor_component_nats_lag_slots', values: 2x20 60x40 }
    promql_expr_test:
      - { eval_time: 9m, expr: ALERTS, exp_samples: [] }
      - { eval_time: 20m, expr: 'count(ALERTS{alertname="VexorNatsBehind", alertstate="firing"})', exp_samples: [{ labels: '{}', value: 1 }] }
  - interval: 30s
    input_series:
      - { series: 'vexor_component_nats_lost_slots', values: 0x20 1x40 }
    promql_expr_test:
      - { eval_time: 9m, expr: ALERTS, exp_samples: [] }
      - { eval_time: 20m, expr: 'count(ALERTS{alertname="VexorNatsLostSlots", alertstate="firing"})', exp_samples: [{ labels: '{}', value: 1 }] }
  - interval: 30s
    input_series:
      - { series: 'vexor_component_nats_gaps', values: 0x20 1x40 }
    promql_expr_test:
      - { eval_time: 9m, expr: ALERTS, exp_samples: [] }
      - { eval_time: 20m, expr: 'count(ALERTS{alertname="VexorNatsLostSlots", alertstate="firing"})', exp_samples: [{ labels: '{}', value: 1 }] }
  - interval: 30s
    input_series:
      - { series: 'vexor_component_ledger_blocks_lost', values: 0x20 1x40 }
    promql_expr_test:
      - { eval_time: 9m, expr: ALERTS, exp_samples: [] }
      - { eval_time: 20m, expr: 'count(ALERTS{alertname="VexorLedgerBlocksLost", alertstate="firing"})', exp_samples: [{ labels: '{}', value: 1 }] }
  - interval: 30s
    input_series:
      - { series: 'vexor_component_streams_unknown_formats', values: 0x20 1x40 }
    promql_expr_test:
      - { eval_time: 9m, expr: ALERTS, exp_samples: [] }
      - { eval_time: 20m, expr: 'count(ALERTS{alertname="VexorUnknownFormat", alertstate="firing"})', exp_samples: [{ labels: '{}', value: 1 }] }
