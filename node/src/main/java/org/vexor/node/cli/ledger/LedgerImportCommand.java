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
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.vexor.base.text.UserFile;
import org.vexor.node.cli.shreds.CaptureFiles;
import org.vexor.runtime.status.ConfigException;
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
      "Shreds that are already stored are skipped. A node streams only blocks that it can verify.",
      "Nothing is imported if a shred has another shred version."
    },
    exitCodeList = {
      "2:A file is truncated, or FEC sets have inconsistent Merkle proofs; the rest is imported"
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

  private long addedShredCount;
  private long duplicateCount;
  private long invalidDatagramCount;
  private long skippedCount;
  private boolean areFilesIntact = true;

  @Override
  public Integer call() throws ConfigException {
    PrintWriter out = spec.commandLine().getOut();
    List<Long> alteredSlots;
    // The size limit is so large that the import never purges old slots.
    try (ShredStore store = ShredStore.open(directory, StoreOptions.ofBytes(Long.MAX_VALUE / 2))) {
      store.disablePurgingForSpace();
      var validator = new ImportValidator(store);
      List<Path> spooled = new ArrayList<>();
      try {
        importFiles(store, validator, spooled);
      } finally {
        for (Path file : spooled) {
          Files.deleteIfExists(file);
        }
      }
      alteredSlots = validator.alteredSlots();
    } catch (IOException e) {
      throw LedgerCommand.ioFailure(directory, e);
    }
    out.printf(
        "%,d shreds added, %,d duplicates, %,d invalid datagrams%n",
        addedShredCount, duplicateCount, invalidDatagramCount);
    out.flush();
    if (!alteredSlots.isEmpty()) {
      throw new ConfigException(
          ("%,d shreds were not imported: in their FEC sets, shreds with one signature have"
                  + " different Merkle roots, so some are altered; check the ledger with 'vexor"
                  + " ledger verify', and import another capture of the slots %d-%d")
              .formatted(skippedCount, alteredSlots.getFirst(), alteredSlots.getLast()));
    }
    return areFilesIntact ? 0 : 2;
  }

  /// Validates all files, and then imports them.
  ///
  /// @param spooled receives the temporary copies of pipes, which cannot be read twice
  private void importFiles(ShredStore store, ImportValidator validator, List<Path> spooled)
      throws IOException, ConfigException {
    List<Path> sources = new ArrayList<>();
    for (Path file : files) {
      Path source = file;
      if (Files.exists(file) && Files.readAttributes(file, BasicFileAttributes.class).isOther()) {
        source = Files.createTempFile(directory, "import-", ".tmp");
        source.toFile().deleteOnExit(); // if a signal ends the import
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
    var writer = new ImportWriter(store);
    for (int i = 0; i < files.size(); i++) {
      read(
          files.get(i),
          sources.get(i),
          datagram -> importDatagram(validator, writer, datagram),
          repeatedWarnings);
    }
    writer.flush();
  }

  private interface DatagramHandler {
    void handle(byte[] datagram) throws IOException, ConfigException;
  }

  /// Passes a file's datagrams to `handler` until it fails, and then throws that failure.
  private void read(Path file, Path source, DatagramHandler handler, PrintWriter warnings)
      throws ConfigException {
    List<ConfigException> failures = new ArrayList<>();
    areFilesIntact &=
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

  private void importDatagram(ImportValidator validator, ImportWriter writer, byte[] datagram)
      throws IOException {
    if (shredView.parse(datagram, 0, datagram.length) != ShredRefusal.NONE) {
      invalidDatagramCount++;
    } else if (!validator.admits(shredView)) {
      skippedCount++;
    } else if (writer.add(shredView)) {
      addedShredCount++;
    } else {
      duplicateCount++;
    }
  }
}
