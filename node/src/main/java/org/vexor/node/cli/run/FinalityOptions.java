package org.vexor.node.cli.run;

import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.vexor.node.cli.options.GossipNodeOptions;
import org.vexor.packet.Endpoint;
import org.vexor.runtime.NodeConfig;
import org.vexor.runtime.status.ConfigException;
import org.vexor.solana.bls.BlsLibrary;
import org.vexor.solana.certificate.RankMapJson;
import picocli.CommandLine.Option;

/// The options for verifying the finality of blocks under Alpenglow consensus.
final class FinalityOptions {
  @Option(
      names = "--rank-map",
      paramLabel = "FILE",
      description =
          "File with the validator set of one epoch, which is used to verify finalization"
              + " certificates. It holds the JSON response of the RPC method"
              + " getVatActiveSetRankMap (default: fetched from --rpc)")
  private @Nullable Path rankMapFile;

  @Option(
      names = "--rank-map-first-slot",
      paramLabel = "SLOT",
      description =
          "First slot of the epoch of --rank-map. Needed without --rpc on testnet, whose epoch"
              + " schedule differs from mainnet's (default: from --rpc, or else as on mainnet)")
  private @Nullable Long rankMapFirstSlot;

  /// The UDP address on which the node receives the votes and certificates of Votor, Alpenglow's
  /// voting protocol. A validator sends them to an unstaked node only if its operator has listed
  /// that node's identity as a peer (Agave: `--votor-peer-overrides`).
  @Option(
      names = "--votor-bind",
      paramLabel = "ADDR:PORT",
      description =
          "UDP address for Alpenglow votes and certificates. An unstaked node receives them only from validators configured to send to it (default: none)")
  private @Nullable String votorBindAddress;

  Optional<Endpoint> votorAddress() throws ConfigException {
    return votorBindAddress == null
        ? Optional.empty()
        : Optional.of(GossipNodeOptions.endpoint("--votor-bind", votorBindAddress));
  }

  void configure(NodeConfig.Builder node) throws ConfigException {
    votorAddress().ifPresent(node::votor);
    if (rankMapFirstSlot != null) {
      if (rankMapFile == null) {
        throw new ConfigException("--rank-map-first-slot needs --rank-map FILE");
      }
      if (rankMapFirstSlot < 0) {
        throw new ConfigException(
            "--rank-map-first-slot " + rankMapFirstSlot + ": must not be negative");
      }
      node.rankMapFirstSlot(rankMapFirstSlot);
    }
    if (rankMapFile == null) {
      return;
    }
    // Certificates carry BLS signatures, so the validator set is of no use without the BLS library.
    Optional<String> loadError = BlsLibrary.fault();
    if (loadError.isPresent()) {
      throw new ConfigException("--rank-map: cannot load the BLS library: " + loadError.get());
    }
    Path file = rankMapFile;
    node.rankMap(ConfigException.parse("--rank-map " + file, () -> RankMapJson.read(file)));
  }
}
