package org.vexor.node.cli.run;

import java.nio.file.Files;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.vexor.packet.Endpoint;
import org.vexor.runtime.NodeConfig;
import org.vexor.runtime.status.ConfigException;
import org.vexor.runtime.tvu.IdleMode;
import org.vexor.serve.source.SourceAddress;
import org.vexor.serve.source.Sources;
import org.vexor.turbine.source.ShredSources;
import picocli.CommandLine.Option;

/// The options for shred sources other than turbine and repair.
final class SourceOptions {
  @Option(
      names = "--source",
      paramLabel = "URL",
      description = {
        "Additional shred source: udp://ADDR:PORT, udp://GROUP:PORT?interface=IF (multicast) or file:PATH; repeatable.",
        "If the URL has the prefix private+, as in private+udp://ADDR:PORT, a shred of that source, or one recovered from its FEC set, is retransmitted or forwarded only after another source has delivered it too"
      })
  private List<String> sourceUrls = List.of();

  /// Adds the configured shred sources to the node.
  ///
  /// @param idle how the threads of the sources wait when they have no work
  /// @param networkInterface the default interface for multicast groups
  void configure(NodeConfig.Builder node, IdleMode idle, Optional<String> networkInterface)
      throws ConfigException {
    if (sourceUrls.size() > ShredSources.MAX_SOURCES) {
      throw new ConfigException(
          "--source: %d sources exceed the maximum of %d"
              .formatted(sourceUrls.size(), ShredSources.MAX_SOURCES));
    }
    for (String url : sourceUrls) {
      if (parse(url) instanceof SourceAddress.CaptureFile(var file) && !Files.isReadable(file)) {
        throw new ConfigException("--source " + url + ": not a readable file");
      }
    }
    if (!sourceUrls.isEmpty()) {
      node.service(new Sources(sourceUrls, idle, networkInterface));
    }
  }

  /// Returns the addresses that the sources bind, by option. Multicast sources can share a port, so
  /// those on one port have one entry.
  Map<String, Endpoint> udpAddresses(Optional<String> networkInterface) throws ConfigException {
    Map<String, Endpoint> bound = new LinkedHashMap<>();
    for (int i = 0; i < sourceUrls.size(); i++) {
      if (parse(sourceUrls.get(i)) instanceof SourceAddress.Udp udp) {
        Endpoint address = udp.endpoint();
        String name =
            address.isMulticast()
                ? "an %s multicast --source (port %d)"
                    .formatted(address.isIpv4() ? "IPv4" : "IPv6", address.port())
                : "--source %s (number %d)".formatted(address, i + 1);
        bound.merge(
            name,
            Sources.bindAddress(udp, networkInterface),
            (first, second) -> first.isAnyLocal() ? first : second);
      }
    }
    return bound;
  }

  private static SourceAddress parse(String url) throws ConfigException {
    return ConfigException.parse("--source", () -> SourceAddress.parse(url));
  }

  /// Refuses a private source whose shreds a node with `config` would serve.
  void requireNoLeak(NodeConfig config) throws ConfigException {
    Sources.requireNoLeak(sourceUrls, config);
  }
}
