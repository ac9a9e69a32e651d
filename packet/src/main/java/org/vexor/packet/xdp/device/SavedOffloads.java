package org.vexor.packet.xdp.device;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import org.vexor.base.text.ShellWord;
import org.vexor.linux.KernelException;
import org.vexor.linux.ethtool.Ethtool;
import org.vexor.linux.netlink.Link;
import org.vexor.linux.netlink.NetworkReader;
import org.vexor.linux.process.EffectiveCapabilities;

/// Restores LRO and hardware GRO after generic XDP. Attaching turns them off, also on lower
/// devices, and detaching leaves them so (net/core/dev.c, generic_xdp_install).
final class SavedOffloads implements AutoCloseable {
  // The program silences this package's logger, whose other messages its status repeats.
  private static final System.Logger LOG = System.getLogger("org.vexor.packet.xdp.offloads");
  private static final Set<String> AFFECTED = Set.of("rx-lro", "rx-gro-hw");

  private record Setting(String device, String offload) {
    String command() {
      return "ethtool -K " + ShellWord.quoteIfNeeded(device) + " " + offload + " on";
    }
  }

  private final Ethtool ethtool = Ethtool.open();
  private final List<Setting> disabled = new ArrayList<>();

  /// Runs `attach`, and records what it turns off on any interface.
  void record(Runnable attach) {
    List<Setting> before = enabled();
    attach.run();
    before.removeAll(enabled());
    disabled.addAll(before);
    for (Setting each : before) {
      LOG.log(
          System.Logger.Level.WARNING,
          "generic XDP has turned {0} off until Vexor stops; after a crash, run: {1}",
          each.offload(),
          each.command());
    }
  }

  /// Masters come first, since they keep LRO off on their ports.
  private List<Setting> enabled() {
    List<Setting> settings = new ArrayList<>();
    for (Link link :
        NetworkReader.readOnce().links().stream()
            .sorted(Comparator.comparing(each -> each.master() > 0))
            .toList()) {
      try {
        ethtool.requestedOffloads(link.name()).stream()
            .filter(AFFECTED::contains)
            .forEach(offload -> settings.add(new Setting(link.name(), offload)));
      } catch (KernelException e) {
        LOG.log(System.Logger.Level.DEBUG, "cannot read the offloads of " + link.name(), e);
      }
    }
    return settings;
  }

  @Override
  public void close() {
    for (Setting each : disabled) {
      try (var _ = EffectiveCapabilities.raise()) {
        ethtool.requestOffload(each.device(), each.offload());
      } catch (KernelException e) {
        LOG.log(System.Logger.Level.WARNING, "{0}; run: {1}", e.failure(), each.command());
      }
    }
    ethtool.close();
  }
}
