package org.vexor.node.cli.run;

import org.jspecify.annotations.Nullable;
import org.vexor.base.MemoryBudget;
import org.vexor.node.settings.ShownDefault;
import org.vexor.runtime.status.ConfigException;
import picocli.CommandLine.Option;

/// The option that sizes the cache of address lookup tables.
final class LookupTableOptions {
  @ShownDefault("64")
  @Option(
      names = "--lookup-table-cache",
      paramLabel = "MIB",
      description =
          "Size of the address lookup table cache in MiB; the least recently used tables are"
              + " evicted (default: 64; less with a heap below 1.5 GiB)")
  private @Nullable Integer cacheSizeMib;

  long maxBytes(MemoryLimits memory) throws ConfigException {
    int mib = memory.resolve("--lookup-table-cache", cacheSizeMib, MemoryBudget.LOOKUP_TABLES);
    if (mib < 1) {
      throw new ConfigException("--lookup-table-cache " + mib + ": must be at least 1 MiB");
    }
    return (long) mib << 20;
  }
}
