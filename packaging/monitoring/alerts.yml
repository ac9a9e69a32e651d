# Prometheus alert rules. The name of the scrape job must contain "vexor". Behind an aggregator, the label `node` names the source.
groups:
  - name: vexor
    rules:
      # The loss counters that are above zero, as one series for each counter and process.
      # increase() would miss a loss that a restarted process shows in its first scrape.
      - record: vexor:losses
        expr: |
          (
            label_replace(vexor_final_gaps_total, "loss", "chain", "", "")
            or label_replace(vexor_component_streams_gaps, "loss", "streams", "", "")
            or label_replace(vexor_component_nats_gaps, "loss", "nats_gaps", "", "")
            or label_replace(vexor_component_nats_lost_slots, "loss", "nats_slots", "", "")
            or label_replace(vexor_component_ledger_blocks_lost, "loss", "ledger", "", "")
            or label_replace(vexor_component_formats_unknown_markers, "loss", "format_markers", "", "")
            or label_replace(vexor_component_formats_unreadable_batches, "loss", "format_batches", "", "")
            or label_replace(vexor_component_formats_invalid_poh, "loss", "format_poh", "", "")
            or label_replace(vexor_component_streams_unknown_formats, "loss", "format_streams", "", "")
          )
          * ignoring (loss, started) group_left (started) count_values without () ("started", process_start_time_seconds)
          > 0
      # Those that have appeared or grown in the last 15 minutes. The range of a day keeps an old loss from firing again after failed scrapes.
      - record: vexor:losses:new15m
        expr: |
          last_over_time(vexor:losses[15m])
          unless last_over_time(vexor:losses[15m]) == last_over_time(vexor:losses[1d] offset 15m)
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
          summary: "The node is more than 128 slots behind the cluster"
      - alert: VexorLedgerWriteFailed
        # A failed read also degrades the ledger, but leaves the node ready.
        expr: vexor_component_state{component="ledger", state="degraded"} == 1 and ignoring (component, state) vexor_ready == 0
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
        expr: count without (loss, started) (vexor:losses:new15m{loss="chain"})
        labels: { severity: critical }
        annotations:
          summary: "Finalized blocks are missing; the log names the slots"
      - alert: VexorStreamGap
        expr: count without (loss, started) (vexor:losses:new15m{loss="streams"})
        labels: { severity: critical }
        annotations:
          summary: "The streams could not deliver a block; the log names the slot and the reason"
      - alert: VexorNatsLostSlots
        expr: count without (loss, started) (vexor:losses:new15m{loss=~"nats_.*"})
        labels: { severity: critical }
        annotations:
          summary: "Slots are missing from the NATS stream"
      - alert: VexorLedgerBlocksLost
        expr: count without (loss, started) (vexor:losses:new15m{loss="ledger"})
        labels: { severity: critical }
        annotations:
          summary: "Stored blocks are damaged, and could not be fetched again; check the disk"
      - alert: VexorUnknownFormat
        expr: count without (loss, started) (vexor:losses:new15m{loss=~"format_.*"})
        labels: { severity: warning }
        annotations:
          summary: "Blocks have a format that this release cannot read; upgrade Vexor"
      - alert: VexorProxyDown
        expr: vexor_component_state{component=~"MASQUE|MASQUE client", state="off"} == 1
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "The MASQUE proxy is unreachable or refuses tunnels"
      - alert: VexorTunnelDrops
        expr: >
          rate(vexor_proxy_dropped_client_send_queue_full_total[5m]) > 10 or rate(vexor_proxy_dropped_client_send_too_large_total[5m]) > 10
          or rate(vexor_component_masque_dropped[5m]) > 10 or rate(vexor_component_masque_client_dropped[5m]) > 10
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Datagrams exceed the capacity or the MTU of the path between a MASQUE client and its proxy"
      - alert: VexorCertificateExpires
        expr: vexor_component_state{component="certificate", state="degraded"} == 1
        labels: { severity: warning }
        annotations:
          summary: "A TLS certificate expires soon or has expired; renew it"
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
