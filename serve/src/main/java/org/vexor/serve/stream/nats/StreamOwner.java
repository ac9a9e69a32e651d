package org.vexor.serve.stream.nats;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.solana.rpc.RpcException;

/// Matches the node's cluster with the one that a stream's description names. Genesis hashes decide
/// if both are known, since a cluster restart changes the shred version. Not thread-safe.
final class StreamOwner {
  private static final System.Logger LOG = System.getLogger(StreamOwner.class.getName());
  private static final Pattern LABEL =
      Pattern.compile("\\[Solana cluster: shred version (\\d+)(?:, genesis hash (\\w+))?]");

  /// The stream belongs to another cluster.
  static final class OtherClusterException extends IOException {
    OtherClusterException(String message) {
      super(message);
    }
  }

  private final String shredVersion;
  private final Optional<ClusterRpc> rpc;
  private Optional<String> genesisHash = Optional.empty();
  private boolean hasBlock;
  private boolean hasLiveBlock;

  StreamOwner(int shredVersion, Optional<ClusterRpc> rpc) {
    this.shredVersion = Integer.toString(shredVersion);
    this.rpc = rpc;
  }

  /// Asks the RPC node for the genesis hash, unless it is known.
  void fetchGenesisHash() {
    try {
      if (genesisHash.isEmpty() && rpc.isPresent()) {
        genesisHash = Optional.of(rpc.get().genesisHash().toString());
      }
    } catch (RpcException e) {
      LOG.log(Level.DEBUG, "NATS: comparing only shred versions: " + e.getMessage());
    }
  }

  /// Records that the node has a block to publish, and returns whether the label may change.
  boolean onBlock(boolean isLive) {
    boolean isNew = !hasBlock || (isLive && !hasLiveBlock);
    hasBlock = true;
    hasLiveBlock |= isLive;
    return isNew;
  }

  boolean hasBlock() {
    return hasBlock;
  }

  /// Returns a stream's description with the label of this cluster, as far as blocks confirm the
  /// node's settings. Stored blocks confirm only the shred version, and do not replace a label.
  ///
  /// @throws OtherClusterException if the description names another cluster
  String claim(String stream, String description) throws OtherClusterException {
    Matcher recorded = LABEL.matcher(description);
    if (!recorded.find()) {
      return hasBlock
          ? (description + " " + label(genesisHash.filter(_ -> hasLiveBlock))).strip()
          : description;
    }
    Optional<String> recordedHash = Optional.ofNullable(recorded.group(2));
    if ((genesisHash.isPresent() && recordedHash.isPresent())
        ? !genesisHash.equals(recordedHash)
        : !shredVersion.equals(recorded.group(1))) {
      throw new OtherClusterException(
          "stream %s belongs to %s, but this node to %s; set another --nats-stream, or delete the stream"
              .formatted(stream, recorded.group(), label(genesisHash)));
    }
    return hasLiveBlock
        ? recorded.replaceFirst(label(genesisHash.or(() -> recordedHash)))
        : description;
  }

  private String label(Optional<String> hash) {
    return "[Solana cluster: shred version %s%s]"
        .formatted(shredVersion, hash.map(each -> ", genesis hash " + each).orElse(""));
  }
}
