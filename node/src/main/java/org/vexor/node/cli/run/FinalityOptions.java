package org.vexor.node.cli.run;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.vexor.node.cli.common.GossipNodeOptions;
import org.vexor.node.cli.common.UserException;
import org.vexor.runtime.NodeConfig;
import org.vexor.solana.bls.BlsLibrary;
import org.vexor.solana.certificate.RankMapJson;
import picocli.CommandLine.Option;

/// The options for verifying Alpenglow finality.
final class FinalityOptions {
  @Option(
      names = "--rank-map",
      paramLabel = "FILE",
      description =
          "Validator set of one epoch, as the JSON response of getVatActiveSetRankMap, to verify certificates (default: fetched from --rpc)")
  private @Nullable Path rankMap;

  /// The UDP address on which the node receives Alpenglow votes and certificates. A validator sends
  /// them to an unstaked node only if its operator has listed that node's identity as a peer
  /// (Agave: `--votor-peer-overrides`).
  @Option(
      names = "--votor-bind",
      paramLabel = "ADDR:PORT",
      description =
          "UDP address for Alpenglow votes and certificates. An unstaked node receives them only from validators configured to send to it (default: none)")
  private @Nullable String votorBind;

  void configure(NodeConfig.Builder node) throws UserException {
    if (votorBind != null) {
      node.votor(GossipNodeOptions.endpoint("--votor-bind", votorBind));
    }
    if (rankMap == null) {
      return;
    }
    Optional<String> loadError = BlsLibrary.fault();
    if (loadError.isPresent()) {
      throw new UserException("--rank-map: cannot load the BLS library: " + loadError.get());
    }
    try {
      node.rankMap(RankMapJson.read(rankMap));
    } catch (IOException | IllegalArgumentException e) {
      throw new UserException("--rank-map " + rankMap + ": " + e.getMessage(), e);
    }
  }
}
