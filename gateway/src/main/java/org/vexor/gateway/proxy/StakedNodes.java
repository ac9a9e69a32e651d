package org.vexor.gateway.proxy;

import java.io.IOException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.vexor.base.DiskThreads;
import org.vexor.base.text.PathResolver;
import org.vexor.base.text.Urls;
import org.vexor.base.text.UserFile;
import org.vexor.runtime.status.ConfigException;
import org.vexor.solana.Pubkey;
import org.vexor.solana.cluster.StakesReader;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.solana.rpc.RpcClient;
import org.vexor.solana.rpc.RpcUrl;

/// The nodes that a proxy admits by their stake. One thread calls [#poll]; the list is thread-safe.
public final class StakedNodes {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /// Stakes change once per epoch, which lasts hours or days.
  private static final long PERIOD_NS = Duration.ofMinutes(10).toNanos();

  private final String source;
  private final long minLamports;
  private final AtomicBoolean refreshing = new AtomicBoolean();
  private volatile List<String> lines;
  private volatile boolean changed;
  private volatile long refreshedNs;

  private StakedNodes(String source, long minLamports) throws ConfigException {
    this.source = source;
    this.minLamports = minLamports;
    this.lines = read();
    this.refreshedNs = System.nanoTime();
  }

  /// Loads the stakes.
  ///
  /// @param source a stakes file, or the URL of an RPC node
  /// @throws ConfigException if that fails, or no node has the minimum stake
  public static StakedNodes of(String source, long minLamports) throws ConfigException {
    return new StakedNodes(source, minLamports);
  }

  private List<String> read() throws ConfigException {
    List<String> admitted;
    try {
      admitted =
          stakes().entrySet().stream()
              .filter(each -> each.getValue() >= minLamports)
              .map(Map.Entry::getKey)
              .sorted()
              .map(StakedNodes::line)
              .toList();
    } catch (ConfigException | IOException | IllegalArgumentException | ArithmeticException e) {
      throw new ConfigException(
          "--stakes " + Urls.redactUnlessPath(source) + ": " + e.getMessage(), e);
    }
    if (admitted.isEmpty()) {
      throw new ConfigException(
          "--stakes "
              + Urls.redactUnlessPath(source)
              + ": no node has the minimum stake; lower --min-stake");
    }
    return admitted;
  }

  private Map<Pubkey, Long> stakes() throws IOException, ConfigException {
    if (!source.contains("://")) {
      try {
        return StakesReader.read(PathResolver.PROCESS.resolve(source));
      } catch (IOException e) {
        throw new ConfigException(
            "cannot read " + Urls.redactUnlessPath(source) + ": " + UserFile.reason(e), e);
      }
    }
    try (var client = new RpcClient(List.of(RpcUrl.parse(source)), TIMEOUT)) {
      return new ClusterRpc(client).stakes();
    }
  }

  /// Formats a node as a line of a credentials file.
  private static String line(Pubkey node) {
    return "key " + node + " " + HexFormat.of().formatHex(node.bytes());
  }

  /// One credentials line per node.
  List<String> lines() {
    return lines;
  }

  /// Starts a refresh in the background if one is due.
  ///
  /// @return whether the list has changed since the last call
  public boolean poll() {
    boolean isDue = System.nanoTime() - refreshedNs > PERIOD_NS;
    if (isDue && refreshing.compareAndSet(false, true)) {
      var _ = DiskThreads.start(this::refresh);
    }
    boolean hasChanged = changed;
    changed = false;
    return hasChanged;
  }

  private void refresh() {
    try {
      List<String> now = read();
      boolean isNew = !now.equals(lines);
      lines = now;
      changed |= isNew;
    } catch (ConfigException e) {
      System.getLogger(StakedNodes.class.getName())
          .log(
              System.Logger.Level.WARNING,
              "cannot refresh the staked nodes; keeping the previous list and retrying in ten minutes: "
                  + e.getMessage());
    } finally {
      refreshedNs = System.nanoTime();
      refreshing.set(false);
    }
  }
}
