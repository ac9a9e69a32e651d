package org.vexor.node.cli.run;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.vexor.node.cli.common.GossipNodeOptions;
import org.vexor.node.cli.common.InputFile;
import org.vexor.node.cli.common.UserException;
import org.vexor.packet.Endpoint;
import org.vexor.runtime.NodeConfig;
import org.vexor.runtime.status.ConfigException;
import org.vexor.runtime.tvu.IdleMode;
import org.vexor.serve.source.SourceAddress;
import org.vexor.serve.source.Sources;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.crypto.KeypairFile;
import org.vexor.turbine.source.ShredSources;
import picocli.CommandLine.Option;

/// The options for shred sources other than turbine and repair.
final class SourceOptions {
  @Option(
      names = "--source",
      paramLabel = "URL",
      description = {
        "Additional shred source: udp://ADDR:PORT, udp://GROUP:PORT?interface=IF (multicast) or file:PATH; repeatable.",
        "If the URL has the prefix private+, as in private+udp://ADDR:PORT, the shreds of that source are never retransmitted or forwarded. A Jito ShredStream source, shredstream://HOST:PORT/REGION, is also accepted but is deprecated"
      })
  private List<String> sourceUrls = List.of();

  @Option(
      names = "--shredstream-key",
      hidden = true,
      paramLabel = "KEYPAIR",
      converter = InputFile.class,
      description =
          "Deprecated. Keypair file that authenticates a shredstream:// source"
              + " (default: --identity)")
  private @Nullable Path shredstreamKeyFile;

  @Option(
      names = "--shredstream-bind",
      hidden = true,
      paramLabel = "ADDR:PORT",
      defaultValue = "0.0.0.0:20000",
      description =
          "Deprecated. UDP address for the shreds of a shredstream:// source"
              + " (default ${DEFAULT-VALUE})")
  private String shredstreamBindAddress = "";

  /// Adds the configured shred sources to the node.
  ///
  /// @param idle how the threads of the sources wait when they have no work
  /// @param networkInterface the default interface for multicast groups
  /// @param identity the node's identity, if it is configured
  void configure(
      NodeConfig.Builder node,
      IdleMode idle,
      Optional<String> networkInterface,
      Optional<Keypair> identity)
      throws UserException {
    if (sourceUrls.size() > ShredSources.MAX_SOURCES) {
      throw new UserException(
          "--source: %d sources exceed the maximum of %d"
              .formatted(sourceUrls.size(), ShredSources.MAX_SOURCES));
    }
    if (shredstreamCount() > 1) {
      throw new UserException(
          "--source: only one shredstream:// source is allowed; it may list several regions");
    }
    for (String url : sourceUrls) {
      if (parse(url) instanceof SourceAddress.CaptureFile(var file) && !Files.isReadable(file)) {
        throw new UserException("--source " + url + ": not a readable file");
      }
    }
    if (!sourceUrls.isEmpty()) {
      node.service(
          new Sources(sourceUrls, idle, networkInterface, shredstreamSubscription(identity)));
    }
  }

  /// Returns the addresses that the sources bind, by option. Multicast sources can share a port, so
  /// those on one port have one entry.
  Map<String, Endpoint> udpAddresses(Optional<String> networkInterface) throws UserException {
    Map<String, Endpoint> bound = new LinkedHashMap<>();
    for (int i = 0; i < sourceUrls.size(); i++) {
      SourceAddress source = parse(sourceUrls.get(i));
      Optional<Endpoint> address = Sources.bindAddress(source, networkInterface, shredstreamBind());
      if (address.isPresent()) {
        String name =
            switch (source) {
              case SourceAddress.Udp(var group, var _) when group.isMulticast() ->
                  "an %s multicast --source (port %d)"
                      .formatted(group.isIpv4() ? "IPv4" : "IPv6", group.port());
              case SourceAddress.Udp udp ->
                  "--source %s (number %d)".formatted(udp.endpoint(), i + 1);
              default -> "--shredstream-bind";
            };
        bound.merge(name, address.get(), (first, second) -> first.isAnyLocal() ? first : second);
      }
    }
    return bound;
  }

  boolean hasShredstream() throws UserException {
    return shredstreamCount() > 0;
  }

  private int shredstreamCount() throws UserException {
    int count = 0;
    for (String url : sourceUrls) {
      count += parse(url) instanceof SourceAddress.Shredstream ? 1 : 0;
    }
    return count;
  }

  private Endpoint shredstreamBind() throws UserException {
    return GossipNodeOptions.endpoint("--shredstream-bind", shredstreamBindAddress);
  }

  private static SourceAddress parse(String url) throws UserException {
    try {
      return SourceAddress.parse(url);
    } catch (IllegalArgumentException e) {
      throw new UserException("--source: " + e.getMessage(), e);
    }
  }

  /// Refuses a private source whose shreds a node with `config` would serve.
  void requireNoLeak(NodeConfig config) throws ConfigException {
    Sources.requireNoLeak(sourceUrls, config);
  }

  /// Returns the keypair and local address for a `shredstream://` source, which subscribes to the
  /// ShredStream service of a Jito block engine. If there is no such source and no keypair is
  /// configured, a random keypair serves as a placeholder.
  private Sources.Subscription shredstreamSubscription(Optional<Keypair> identity)
      throws UserException {
    if (hasShredstream() && shredstreamKeyFile == null && identity.isEmpty()) {
      throw new UserException(
          "--source shredstream:// requires --shredstream-key or --identity, with a keypair approved by the block engine");
    }
    try {
      Keypair keypair =
          shredstreamKeyFile == null
              ? identity.orElseGet(Keypair::generate)
              : KeypairFile.read(shredstreamKeyFile);
      return new Sources.Subscription(keypair, shredstreamBind(), Optional.empty());
    } catch (IOException e) {
      throw new UserException("--shredstream-key " + shredstreamKeyFile + ": " + e.getMessage(), e);
    } catch (IllegalArgumentException e) {
      throw new UserException("--shredstream-key: " + e.getMessage(), e);
    }
  }
}
