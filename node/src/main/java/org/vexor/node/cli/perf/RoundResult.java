package org.vexor.node.cli.perf;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;

/// The measurement of one backend. `nic`, `ring` and `socket` are the packets dropped there.
///
/// @param setup the fields of [PacketThreads#toJson], and the payload size
record RoundResult(
    ObjectNode setup,
    ControlMessage sent,
    long received,
    long nic,
    long ring,
    long socket,
    HostCounters cpu,
    List<String> notes) {
  /// Below this loss, the receiver is considered to have kept up.
  private static final double NEGLIGIBLE_LOSS_PERCENT = 0.1;

  private long unexplained() {
    return sent.packets() - received - nic - ring - socket;
  }

  private double lossPercent() {
    return 100.0 * (sent.packets() - received) / Math.max(1, sent.packets());
  }

  private String limit() {
    if (lossPercent() < NEGLIGIBLE_LOSS_PERCENT) {
      return "sender";
    }
    return unexplained() > nic + ring + socket ? "unknown" : "receiver";
  }

  ObjectNode toJson() {
    ObjectNode json = setup.deepCopy().put("available", true);
    json.put("seconds", sent.durationNs() / 1e9).put("limit", limit());
    json.put("sent", sent.packets()).put("sent_per_second", sent.perSecond(sent.packets()));
    json.put("received", received).put("received_per_second", sent.perSecond(received));
    ObjectNode lost = json.put("loss_percent", lossPercent()).putObject("lost");
    lost.put("nic", nic).put("ring", ring).put("socket", socket).put("unexplained", unexplained());
    json.putObject("cpu_cores")
        .put("threads", cpu.cores(cpu.threadsNs()))
        .put("host", cpu.cores(cpu.hostNs()))
        .put("softirq", cpu.cores(cpu.softirqNs()));
    notes.forEach(json.putArray("notes")::add);
    return json;
  }

  String toText() {
    String text =
        """
        %s (%s): %,d packets/s, %.2f%% loss
          sent %,d = received %,d + NIC %,d + ring %,d + socket %,d + unexplained %,d
          CPU cores: %.2f in %s packet thread(s); whole host %.2f, of which softirq %.2f
          limit: %s"""
            .formatted(
                setup.path("backend").asText(),
                setup.path("mode").asText(),
                sent.perSecond(received),
                lossPercent(),
                sent.packets(),
                received,
                nic,
                ring,
                socket,
                unexplained(),
                cpu.cores(cpu.threadsNs()),
                setup.path("threads"),
                cpu.cores(cpu.hostNs()),
                cpu.cores(cpu.softirqNs()),
                switch (limit()) {
                  case "sender" -> "the sender or the link; raise the sender's --threads or --rate";
                  case "receiver" -> "the receiver; raise its --threads, or pin them with --cpus";
                  default ->
                      "unknown; check the switch, and 'ethtool -S' and 'tc -s qdisc' on both hosts";
                });
    return notes.isEmpty() ? text : text + "\n  note: " + String.join("\n  note: ", notes);
  }
}
