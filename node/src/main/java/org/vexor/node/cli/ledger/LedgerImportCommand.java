package org.vexor.node.cli.ledger;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import org.vexor.node.cli.common.UserException;
import org.vexor.node.cli.shreds.CaptureFiles;
import org.vexor.turbine.shred.ShredRefusal;
import org.vexor.turbine.shred.ShredView;
import org.vexor.turbine.store.ShredStore;
import org.vexor.turbine.store.StoreOptions;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `vexor ledger import`: adds the shreds in capture files, such as pcap files, to a ledger.
@Command(
    name = "import",
    description = {
      "Import capture files into a ledger, creating it if necessary.",
      "Example: vexor ledger import ledger blocks.pcap",
      "Stop the node that uses the ledger first.",
      "Shreds that are already stored are skipped. Signatures are not verified."
    },
    mixinStandardHelpOptions = true)
final class LedgerImportCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Parameters(index = "0", paramLabel = "DIR", description = "Ledger directory")
  private Path directory;

  @Parameters(
      index = "1..*",
      arity = "1..*",
      paramLabel = "FILE",
      description =
          "Capture files, such as pcap files, in any format that 'vexor shreds decode' reads")
  private List<Path> files = new ArrayList<>();

  /// The shred parser, which is reused for every datagram.
  private final ShredView shredView = new ShredView();

  /// Maps each slot seen in the capture files to the keys of its stored shreds; see [#shredKey]. It
  /// is used to detect duplicates.
  private final Map<Long, Set<Integer>> storedKeysBySlot = new HashMap<>();

  private long addedShredCount;
  private long duplicateCount;
  private long invalidDatagramCount;

  @Override
  public Integer call() throws UserException {
    PrintWriter out = spec.commandLine().getOut();
    // The size limit is so large that the import never purges old slots.
    try (ShredStore store = ShredStore.open(directory, StoreOptions.ofBytes(Long.MAX_VALUE / 2))) {
      for (Path file : files) {
        List<IOException> failures = new ArrayList<>();
        var readResult =
            CaptureFiles.read(
                file,
                datagram -> {
                  if (failures.isEmpty()) {
                    tryImportDatagram(store, datagram, failures);
                  }
                });
        if (!failures.isEmpty()) {
          throw failures.getFirst();
        }
        CaptureFiles.warnIfTruncated(file, readResult, spec.commandLine().getErr());
      }
      store.commit();
    } catch (IOException e) {
      throw LedgerCommand.ioFailure(directory, e);
    }
    out.printf(
        "%,d shreds added, %,d duplicates, %,d invalid datagrams%n",
        addedShredCount, duplicateCount, invalidDatagramCount);
    out.flush();
    return 0;
  }

  /// Imports a datagram. An I/O error is added to `failures` instead of being thrown, because the
  /// caller is a callback that cannot throw it.
  private void tryImportDatagram(ShredStore store, byte[] datagram, List<IOException> failures) {
    try {
      importDatagram(store, datagram);
    } catch (IOException e) {
      failures.add(e);
    }
  }

  private void importDatagram(ShredStore store, byte[] datagram) throws IOException {
    if (shredView.parse(datagram, 0, datagram.length) != ShredRefusal.NONE) {
      invalidDatagramCount++;
      return;
    }
    Set<Integer> slotKeys = storedKeysBySlot.get(shredView.slot());
    if (slotKeys == null) {
      slotKeys = readStoredKeys(store, shredView.slot());
      storedKeysBySlot.put(shredView.slot(), slotKeys);
      // Parse again, because readStoredKeys has reused the view.
      shredView.parse(datagram, 0, datagram.length);
    }
    if (!slotKeys.add(shredKey(shredView))) {
      duplicateCount++;
      return;
    }
    // The current time, in nanoseconds since the epoch, is stored as the shred's arrival time.
    store.append(System.currentTimeMillis() * 1_000_000, datagram, 0, shredView.length());
    addedShredCount++;
  }

  private Set<Integer> readStoredKeys(ShredStore store, long slot) throws IOException {
    Set<Integer> keys = new HashSet<>();
    store
        .content()
        .read(
            slot,
            (timeNs, shred) -> {
              if (shredView.parse(shred, 0, shred.length) == ShredRefusal.NONE) {
                keys.add(shredKey(shredView));
              }
            });
    return keys;
  }

  /// Returns a key that identifies a shred within its slot. The lowest bit is 1 for a data shred
  /// and 0 for a coding shred, and the other bits hold the shred's index.
  private static int shredKey(ShredView shred) {
    return shred.index() << 1 | (shred.isData() ? 1 : 0);
  }
}
