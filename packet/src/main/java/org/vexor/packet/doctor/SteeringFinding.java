package org.vexor.packet.doctor;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.vexor.base.text.ShellWord;
import org.vexor.packet.Endpoint;
import org.vexor.packet.select.QueueChoice;
import org.vexor.packet.select.Selection;
import org.vexor.packet.xdp.XdpOptions;
import org.vexor.packet.xdp.device.NicLayout;

/// Gives the `ethtool` rule that steers a port to the queues that were selected for AF_XDP.
final class SteeringFinding {
  private SteeringFinding() {}

  /// Returns empty unless `selection` names only some of the interface's queues.
  static Optional<Finding> of(Selection selection, List<XdpOptions> engines) {
    if (engines.isEmpty() || selection.queues() instanceof QueueChoice.Auto) {
      return Optional.empty();
    }
    String name = engines.getFirst().networkInterface();
    List<Integer> queues = engines.stream().flatMap(engine -> engine.queues().stream()).toList();
    int deviceQueues = NicLayout.read(name).queues();
    return queues.size() >= deviceQueues
        ? Optional.empty()
        : Optional.of(
            Finding.on(
                name,
                "steering",
                State.UNKNOWN,
                "AF_XDP uses %d of %d receive queues".formatted(queues.size(), deviceQueues),
                "without a flow rule, packets on the others arrive through the kernel; 'ethtool -n' lists the rules",
                Remedy.advice(rule(ShellWord.quoteIfNeeded(name), selection.bind(), queues))));
  }

  static String rule(String name, Endpoint bind, List<Integer> queues) {
    String enable = "ethtool -K " + name + " ntuple on; ";
    String match =
        "ethtool -N %s flow-type udp%s dst-port %s"
            .formatted(
                name,
                bind.isIpv4() ? 4 : 6,
                bind.port() == 0 ? "PORT" : String.valueOf(bind.port()));
    if (queues.size() == 1) {
      return enable + match + " action " + queues.getFirst();
    }
    String weights =
        IntStream.rangeClosed(queues.getFirst(), queues.getLast())
            .mapToObj(queue -> queues.contains(queue) ? "1" : "0")
            .collect(Collectors.joining(" "));
    return "%sethtool -X %s context new start %s weight %s; then, with the ID that it prints: %s context ID"
        .formatted(enable, name, queues.getFirst(), weights, match);
  }
}
