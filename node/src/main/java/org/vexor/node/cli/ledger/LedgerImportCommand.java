package org.vexor.node.cli.ledger;

import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import org.vexor.base.text.UserFile;
import org.vexor.node.cli.shreds.CaptureFiles;
import org.vexor.runtime.status.ConfigException;
import org.vexor.solana.Signature;
import org.vexor.turbine.shred.ShredRefusal;
import org.vexor.turbine.shred.ShredView;
import org.vexor.turbine.store.IdentifiedBlock;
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
      "Shreds that are already stored are skipped. A node streams only blocks that it can verify.",
      "Nothing is imported if a shred has another shred version or an inconsistent Merkle proof."
    })
final class LedgerImportCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Parameters(index = "0", paramLabel = "DIR", description = "Ledger directory")
  private Path directory;

  @Parameters(
      index = "1..*",
      arity = "1..*",
      paramLabel = "FILE",
      converter = CaptureFiles.Name.class,
      description =
          "Capture files, such as pcap files, in any format that 'vexor shreds decode' reads")
  private List<Path> files = new ArrayList<>();

  /// The shred parser, which is reused for every datagram.
  private final ShredView shredView = new ShredView();

  private final ShredView storedView = new ShredView();

  private record SetKey(long slot, int fecSetIndex) {}

  /// The indexes of the stored shreds in `loadedSlots`; those of coding shreds are complemented. An
  /// equivocating leader's blocks share indexes, but not signatures.
  private final Map<SetKey, Map<Signature, Set<Integer>>> storedIndexes = new HashMap<>();

  private final Set<Long> loadedSlots = new HashSet<>();

  private long addedShredCount;
  private long duplicateCount;
  private long invalidDatagramCount;

  @Override
  public Integer call() throws ConfigException {
    PrintWriter out = spec.commandLine().getOut();
    // The size limit is so large that the import never purges old slots.
    try (ShredStore store = ShredStore.open(directory, StoreOptions.ofBytes(Long.MAX_VALUE / 2))) {
      List<Path> spooled = new ArrayList<>();
      try {
        importFiles(store, spooled);
      } finally {
        for (Path file : spooled) {
          Files.deleteIfExists(file);
        }
      }
      store.commit();
      for (long slot : equivocatedSlots()) {
        restoreCompleteBlock(store, slot);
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

  /// Validates all files, and then imports them.
  ///
  /// @param spooled receives the temporary copies of pipes, which cannot be read twice
  private void importFiles(ShredStore store, List<Path> spooled)
      throws IOException, ConfigException {
    var validator = new ImportValidator(store.content());
    List<Path> sources = new ArrayList<>();
    for (Path file : files) {
      Path source = file;
      if (Files.exists(file) && Files.readAttributes(file, BasicFileAttributes.class).isOther()) {
        source = Files.createTempFile(directory, "import-", ".tmp");
        spooled.add(source);
        try (InputStream in = Files.newInputStream(file)) {
          Files.copy(in, source, StandardCopyOption.REPLACE_EXISTING);
        } catch (IOException e) {
          throw new ConfigException(
              "cannot copy %s to %s: %s".formatted(file, directory, UserFile.reason(e)), e);
        }
      }
      sources.add(source);
      read(
          file,
          source,
          datagram -> validate(validator, file, datagram),
          spec.commandLine().getErr());
    }
    var repeatedWarnings = new PrintWriter(Writer.nullWriter());
    store.markUnverified();
    for (int i = 0; i < files.size(); i++) {
      read(
          files.get(i),
          sources.get(i),
          datagram -> importDatagram(store, datagram),
          repeatedWarnings);
    }
  }

  private interface DatagramHandler {
    void handle(byte[] datagram) throws IOException, ConfigException;
  }

  /// Passes a file's datagrams to `handler` until it fails, and then throws that failure.
  private void read(Path file, Path source, DatagramHandler handler, PrintWriter warnings)
      throws ConfigException {
    List<ConfigException> failures = new ArrayList<>();
    CaptureFiles.read(
        file,
        source,
        datagram -> {
          try {
            if (failures.isEmpty()) {
              handler.handle(datagram);
            }
          } catch (IOException e) {
            failures.add(LedgerCommand.ioFailure(directory, e));
          } catch (ConfigException e) {
            failures.add(e);
          }
        },
        warnings);
    if (!failures.isEmpty()) {
      throw failures.getFirst();
    }
  }

  private void validate(ImportValidator validator, Path file, byte[] datagram)
      throws IOException, ConfigException {
    if (shredView.parse(datagram, 0, datagram.length) == ShredRefusal.NONE) {
      Optional<String> refusal = validator.check(shredView);
      if (refusal.isPresent()) {
        throw new ConfigException(file + ": nothing was imported: " + refusal.get());
      }
    }
  }

  private void importDatagram(ShredStore store, byte[] datagram) throws IOException {
    if (shredView.parse(datagram, 0, datagram.length) != ShredRefusal.NONE) {
      invalidDatagramCount++;
      return;
    }
    if (loadedSlots.add(shredView.slot())) {
      int _ = store.content().read(shredView.slot(), (_, shred) -> load(shred));
    }
    if (!markStored(shredView)) {
      duplicateCount++;
      return;
    }
    append(store, datagram, shredView.length());
    addedShredCount++;
  }

  /// Stores a shred, with the current time as its arrival time.
  private static void append(ShredStore store, byte[] shred, int length) throws IOException {
    store.append(System.currentTimeMillis() * 1_000_000, shred, 0, length);
  }

  private List<Long> equivocatedSlots() {
    return storedIndexes.entrySet().stream()
        .filter(set -> set.getValue().size() > 1)
        .map(set -> set.getKey().slot())
        .distinct()
        .toList();
  }

  /// Stores a complete block again if a part of another has displaced some of its shreds. Without a
  /// finality record, readers take the last shred of each index.
  private static void restoreCompleteBlock(ShredStore store, long slot) throws IOException {
    if (store.content().finality().blockAt(slot).isEmpty()
        && IdentifiedBlock.lastComplete(store.content().currentShreds(slot)).isEmpty()) {
      List<byte[]> stored = new ArrayList<>();
      int _ = store.content().read(slot, (_, shred) -> stored.add(shred));
      for (byte[] shred : IdentifiedBlock.lastComplete(stored).orElse(List.of())) {
        append(store, shred, shred.length);
      }
    }
  }

  private void load(byte[] shred) {
    if (storedView.parse(shred, 0, shred.length) == ShredRefusal.NONE) {
      boolean _ = markStored(storedView);
    }
  }

  /// Records that a shred is stored. Returns false if it already was.
  private boolean markStored(ShredView shred) {
    return storedIndexes
        .computeIfAbsent(new SetKey(shred.slot(), shred.fecSetIndex()), _ -> new HashMap<>())
        .computeIfAbsent(Signature.of(shred.bytes(), shred.base()), _ -> new HashSet<>())
        .add(shred.isData() ? shred.index() : ~shred.index());
  }
}
