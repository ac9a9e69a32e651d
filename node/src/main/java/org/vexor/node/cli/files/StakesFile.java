package org.vexor.node.cli.files;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.vexor.solana.Pubkey;
import org.vexor.solana.cluster.StakesJson;
import org.vexor.solana.cluster.StakesReader;
import org.vexor.tpu.server.Stakes;

/// The stake of each validator identity in lamports, read from a file. The formats are those of
/// [StakesJson]: the JSON output of `getVoteAccounts` or `solana validators`, a JSON object from
/// identity to lamports, or a text table such as CSV.
public final class StakesFile implements Stakes {
  private final Map<Pubkey, Long> stakes;
  private final long total;

  private StakesFile(Map<Pubkey, Long> stakes) {
    this.stakes = Map.copyOf(stakes);
    this.total = stakes.values().stream().mapToLong(Long::longValue).sum();
  }

  /// Reads a stakes file.
  ///
  /// @throws IOException if the file cannot be read or is not text
  /// @throws IllegalArgumentException if the file is blank or malformed
  public static StakesFile read(Path file) throws IOException {
    return new StakesFile(StakesReader.read(file));
  }

  /// Returns the stake of `identity` in lamports, or 0 if the file does not list it.
  @Override
  public long of(Pubkey identity) {
    return stakes.getOrDefault(identity, 0L);
  }

  @Override
  public long total() {
    return total;
  }
}
