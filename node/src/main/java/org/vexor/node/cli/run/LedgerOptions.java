package org.vexor.node.cli.run;

import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.vexor.runtime.NodeConfig;
import org.vexor.runtime.status.ConfigException;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// The options of the node's ledger, the directory in which it stores blocks.
final class LedgerOptions {
  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  @Option(
      names = "--ledger",
      paramLabel = "DIR",
      description =
          "Directory that stores blocks and their finality. After a restart, the node"
              + " fetches the blocks that it has missed since the end of this ledger (default: none)")
  private @Nullable Path directory;

  @Option(
      names = "--ledger-size",
      paramLabel = "GIB",
      defaultValue = "20",
      description =
          "Maximum ledger size in GiB; the oldest slots are purged first. 20 GiB hold about"
              + " two hours of mainnet blocks (default ${DEFAULT-VALUE})")
  private int maxSizeGib;

  void configure(NodeConfig.Builder node) throws ConfigException {
    if (directory == null) {
      return;
    }
    if (maxSizeGib < 1) {
      throw new ConfigException("--ledger-size " + maxSizeGib + ": must be at least 1 GiB");
    }
    node.ledger(directory);
    if (spec.commandLine().getParseResult().hasMatchedOption("--ledger-size")) {
      node.ledgerBytes((long) maxSizeGib << 30);
    }
  }

  Optional<Path> directory() {
    return Optional.ofNullable(directory);
  }
}
