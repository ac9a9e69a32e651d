# Prometheus alert rules. The name of the scrape job must contain "vexor". Behind an aggregator, the label `node` names the source.
groups:
  - name: vexor
    rules:
      - alert: VexorTargetDown
        expr: up{job=~".*vexor.*"} == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "A Vexor node, proxy or aggregator is down"
      - alert: VexorNodeGone
        expr: vexor_node_up == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "A node has stopped reporting to the aggregator"
      - alert: VexorNotReady
        expr: vexor_ready == 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "The readiness check fails; /readyz gives the reason"
      - alert: VexorNoShreds
        expr: rate(vexor_tvu_kept_total[2m]) == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "No valid shreds are arriving"
      - alert: VexorNoBlocks
        expr: rate(vexor_tvu_blocks_complete_total[2m]) == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "No block has been completed for four minutes"
      - alert: VexorNothingFinal
        expr: changes(vexor_final_slot[2m]) == 0 or (vexor_component_finality_behind_slots unless vexor_final_slot)
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "Finality has stalled or never started"
      - alert: VexorBehind
        expr: vexor_slot_lag_slots > 128 or vexor_finality_lag_slots > 128
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Shreds or finality lag by more than 128 slots"
      - alert: VexorLedgerWriteFailed
        expr: vexor_component_state{component="ledger", state="degraded"} == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The ledger cannot be written; the disk may be full"
      - alert: VexorOutputFailed
        expr: vexor_component_state{component=~"output .*", state="degraded"} == 1
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: "A log or event output is blocked or losing lines; the disk may be full"
      - alert: VexorRpcDown
        expr: vexor_component_state{component="Leaders", state="degraded"} == 1
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "The RPC node is down, behind, or lacks a required method"
      - alert: VexorNatsDown
        expr: vexor_component_state{component="nats", state="degraded"} == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "Publishing to NATS fails, or the node may not read the stream"
      - alert: VexorNatsBehind
        expr: vexor_component_nats_lag_slots > 32
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "Publishing to NATS stays behind"
      - alert: VexorChainGap
        expr: increase(vexor_final_gaps_total[15m]) > 0
        labels: { severity: critical }
        annotations:
          summary: "Finalized blocks are missing; the log names the slots"
      - alert: VexorStreamGap
        expr: increase(vexor_component_streams_gaps[15m]) > 0
        labels: { severity: critical }
        annotations:
          summary: "The streams could not deliver a block; the log names the slot and the reason"
      - alert: VexorNatsLostSlots
        expr: increase(vexor_component_nats_lost_slots[15m]) > 0 or increase(vexor_component_nats_gaps[15m]) > 0
        labels: { severity: critical }
        annotations:
          summary: "Slots are missing from the NATS stream"
      - alert: VexorLedgerBlocksLost
        expr: increase(vexor_component_ledger_blocks_lost[15m]) > 0
        labels: { severity: critical }
        annotations:
          summary: "Stored blocks are damaged, and could not be fetched again; check the disk"
      - alert: VexorUnknownFormat
        expr: increase(vexor_component_streams_unknown_formats[15m]) > 0
        labels: { severity: warning }
        annotations:
          summary: "Blocks have a format that this release cannot read; upgrade Vexor"
      - alert: VexorProxyDown
        expr: vexor_component_state{component=~"MASQUE|MASQUE client", state!="ready"} == 1
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "The MASQUE proxy is unreachable or refuses tunnels"
      - alert: VexorPartDegraded
        expr: vexor_component_state{state="degraded"} == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "A component is degraded; 'vexor status' gives the reason"
      - alert: VexorDropsPackets
        expr: sum by (instance, node, reason) (rate(vexor_dropped_packets_total[5m])) > 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Packets are dropped before processing"
      - alert: VexorTransactionsExpire
        expr: >
          sum by (instance, node) (rate(vexor_transaction_steps_total{step="expired"}[10m]))
          > 0.05 * sum by (instance, node) (rate(vexor_transaction_steps_total{step="accepted"}[10m]))
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "More than 5 % of sent transactions expire"
      - alert: VexorDescriptorsGrow
        expr: process_open_fds{job=~".*vexor.*"} > 50000
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "More than 50,000 file descriptors are open"
