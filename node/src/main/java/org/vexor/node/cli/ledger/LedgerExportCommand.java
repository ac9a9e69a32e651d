package org.vexor.node.cli.ledger;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.zip.GZIPOutputStream;
import org.vexor.base.DurableFile;
import org.vexor.base.StoredFiles;
import org.vexor.base.text.UserFile;
import org.vexor.node.process.Progress;
import org.vexor.runtime.status.ConfigException;
import org.vexor.turbine.capture.CaptureWriter;
import org.vexor.turbine.store.SignedRoots;
import org.vexor.turbine.store.StoreContent;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `vexor ledger export`: writes a ledger's shreds to a capture file.
@Command(
    name = "export",
    description = {
      "Export a ledger's shreds to a capture file, in slot order.",
      "Example: vexor ledger export ledger blocks.pcap --slots 100-200"
    },
    exitCodeList = {"2:The exported slots are damaged; the file holds what could be read"})
final class LedgerExportCommand implements Callable<Integer> {
  /// The source and destination port of every packet in a pcap file. The ledger stores no
  /// addresses, so the export uses the default TVU port, on which a node receives shreds.
  private static final int TVU_PORT = 9004;

  private static final int GZIP_BUFFER_BYTES = 1 << 16;

  @Spec private CommandSpec spec;

  @Parameters(index = "0", paramLabel = "DIR", description = "Ledger directory")
  private Path directory;

  @Parameters(
      index = "1",
      paramLabel = "FILE",
      description =
          "File to create: pcap if the name contains .pcap, otherwise shreds prefixed by a u16"
              + " length; gzip-compressed if the name ends with .gz.")
  private Path file;

  @Option(
      names = "--slots",
      paramLabel = "FIRST-LAST",
      converter = SlotSpan.Converter.class,
      description = "Slot range to export (default: all)")
  private SlotSpan slotRange = SlotSpan.ALL;

  private long writtenCount;
  private long omittedCount;
  private List<String> faults = List.of();

  @Override
  public Integer call() throws ConfigException {
    if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
      throw new ConfigException(file + ": already exists; choose another name");
    }
    Path parent = file.getParent();
    if (parent != null && Files.notExists(parent)) {
      throw new ConfigException(parent + ": no such directory; create it first");
    }
    StoreContent content = LedgerCommand.open(directory);
    long slotCount;
    try {
      slotCount = LedgerCommand.count(content, slotRange).slots();
    } catch (IOException e) {
      throw LedgerCommand.ioFailure(directory, e);
    }
    if (slotCount == 0) {
      throw new ConfigException(
          directory + ": has no slots to export; 'vexor ledger info' shows the stored range");
    }
    try {
      DurableFile.createLarge(file, out -> export(content, slotCount, out));
    } catch (IOException e) {
      throw new ConfigException(
          "cannot export %s to %s: %s"
              .formatted(
                  directory, file, StoredFiles.entryPrefix(directory, e) + UserFile.reason(e)),
          e);
    }
    String omitted =
        omittedCount == 0 ? "" : ", %,d altered copies omitted".formatted(omittedCount);
    spec.commandLine()
        .getOut()
        .printf("%,d shreds of %,d slots written to %s%s%n", writtenCount, slotCount, file, omitted)
        .flush();
    return reportDamage();
  }

  /// Writes the selected slots, and sets [#faults].
  private void export(StoreContent content, long slotCount, OutputStream out) throws IOException {
    // Reads skip corrupt records, so the slots are verified too, on a second core.
    var check =
        new FutureTask<>(() -> content.verify(slotRange.first(), slotRange.last(), _ -> {}));
    Thread.ofPlatform().name("ledger-verify").daemon().start(check);
    String name = file.getFileName().toString();
    OutputStream output = name.endsWith(".gz") ? new GZIPOutputStream(out, GZIP_BUFFER_BYTES) : out;
    CaptureWriter writer =
        name.contains(".pcap")
            ? CaptureWriter.pcap(output, TVU_PORT, TVU_PORT)
            : CaptureWriter.u16List(output);
    try (var progress = Progress.of("slots exported", slotCount)) {
      // Visit the stored slots in ascending order; -1 means that there is no further slot.
      for (long slot = content.lowestSlotFrom(slotRange.first()).orElse(-1);
          slot >= slotRange.first() && slot <= slotRange.last();
          slot = slot == Long.MAX_VALUE ? -1 : content.lowestSlotFrom(slot + 1).orElse(-1)) {
        writeSlot(content, slot, writer);
        progress.add(1);
      }
    }
    if (output instanceof GZIPOutputStream gzip) {
      gzip.finish();
    }
    try {
      faults = check.get().faults();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted");
    } catch (ExecutionException e) {
      if (e.getCause() instanceof IOException failure) {
        throw failure;
      }
      throw new IllegalStateException("cannot verify " + directory, e);
    }
  }

  /// Returns the exit code.
  private int reportDamage() {
    if (faults.isEmpty()) {
      return 0;
    }
    PrintWriter err = spec.commandLine().getErr();
    faults.forEach(fault -> err.println("vexor: " + fault));
    err.printf(
        "vexor: %s may be incomplete, because the ledger is damaged; run 'vexor ledger verify"
            + " --repair %s', and export again%n",
        file, directory);
    err.flush();
    return 2;
  }

  /// Writes the stored shreds of one slot, except the altered ones that a repair has replaced.
  private void writeSlot(StoreContent content, long slot, CaptureWriter writer) throws IOException {
    record Stored(long timeNs, ByteBuffer bytes) {}
    List<Stored> shreds = new ArrayList<>();
    int _ =
        content.read(
            slot, (timeNs, bytes) -> shreds.add(new Stored(timeNs, ByteBuffer.wrap(bytes))));
    var roots = new SignedRoots();
    // If the current shreds disagree, it is unknown which are altered; reportDamage names the slot.
    boolean omitsAltered =
        !SignedRoots.areConsistent(shreds.stream().map(each -> each.bytes().array()).toList())
            && roots.addAll(content.currentShreds(slot));
    for (Stored shred : shreds) {
      byte[] bytes = shred.bytes().array();
      if (omitsAltered && !roots.add(bytes)) {
        omittedCount++;
      } else {
        writer.write(shred.timeNs(), bytes, 0, bytes.length);
        writtenCount++;
      }
    }
  }
}
