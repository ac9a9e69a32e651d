package org.vexor.node.cli.run;

import org.vexor.node.cli.common.UserException;
import org.vexor.serve.stream.table.LookupTableResolver;
import picocli.CommandLine.Option;

/// The option that sizes the cache of address lookup tables.
final class LookupTableOptions {
  @Option(
      names = "--lookup-table-cache",
      paramLabel = "MIB",
      defaultValue = "" + LookupTableResolver.DEFAULT_MIB,
      description =
          "Size of the address lookup table cache in MiB; the least recently used tables are"
              + " evicted (default ${DEFAULT-VALUE})")
  private int cacheSizeMib = LookupTableResolver.DEFAULT_MIB;

  long maxBytes() throws UserException {
    if (cacheSizeMib < 1) {
      throw new UserException("--lookup-table-cache " + cacheSizeMib + ": must be at least 1 MiB");
    }
    return (long) cacheSizeMib << 20;
  }
}
