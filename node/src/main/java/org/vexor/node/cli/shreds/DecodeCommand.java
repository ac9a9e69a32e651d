package org.vexor.node.cli.shreds;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.vexor.node.cli.errors.ErrorLine;
import org.vexor.runtime.status.ConfigException;
import org.vexor.solana.Pubkey;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `vexor shreds decode`: reassembles and verifies the blocks in a capture.
@Command(
    name = "decode",
    description = {
      "Reassemble and verify the blocks in a shred capture.",
      "Example: vexor shreds decode shreds.pcap --json",
      "Verifies Merkle roots, FEC recovery, proof of history and transaction signatures; with --leader, shred signatures too.",
      "The format is detected from the content: pcap, pcapng, ar, shreds with a length prefix of 2, 4 or 8 bytes, JSON byte arrays, or a single shred; optionally compressed with gzip or xz."
    })
public final class DecodeCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Parameters(
      arity = "1..*",
      paramLabel = "FILE",
      converter = CaptureFiles.Name.class,
      description = "Capture files; each is decoded separately")
  private List<Path> files;

  @Option(names = "--json", description = "Print a JSON array with one object per block")
  private boolean json;

  @Option(
      names = "--leader",
      paramLabel = "PUBKEY",
      description = "Reject shreds that are not signed by this leader")
  private Optional<String> leader;

  @Override
  public Integer call() {
    Optional<Pubkey> leaderKey = leader.map(this::parseLeader);
    PrintWriter err = spec.commandLine().getErr();
    var output = new BlockText(spec.commandLine().getOut(), json);
    boolean anyFileFailed = false;
    for (Path file : files) {
      try {
        var decoder = new CaptureDecoder(leaderKey.map(LeaderCheck::new), output::print);
        boolean _ = CaptureFiles.read(file, file, decoder::add, err);
        DecodedCapture decoded = decoder.finish();
        reportRejected(file, decoded, err);
        anyFileFailed |= decoded.blockCount() == 0;
      } catch (ConfigException e) {
        ErrorLine.print(err, e.getMessage());
        anyFileFailed = true;
      }
    }
    output.finish();
    err.flush();
    return anyFileFailed ? 2 : 0;
  }

  private Pubkey parseLeader(String text) {
    try {
      return Pubkey.fromBase58(text);
    } catch (IllegalArgumentException e) {
      throw new ParameterException(
          spec.commandLine(), "--leader " + text + ": " + e.getMessage(), e);
    }
  }

  /// Prints the counts, by reason, of the rejected datagrams that are not included in any block's
  /// own counts, if there are any. Also reports a file that contains no datagrams.
  private static void reportRejected(Path file, DecodedCapture decoded, PrintWriter err) {
    String reasons =
        Stream.of(
                decoded.parseErrorCounts().entrySet().stream()
                    .map(e -> e.getKey().name().toLowerCase(Locale.ROOT) + " " + e.getValue())
                    .sorted(),
                decoded.legacyShredCount() == 0
                    ? Stream.<String>empty()
                    : Stream.of("legacy (no Merkle root) " + decoded.legacyShredCount()),
                decoded.otherDropCounts().entrySet().stream()
                    .sorted(Map.Entry.comparingByKey())
                    .map(e -> e.getKey() + " " + e.getValue()))
            .flatMap(reason -> reason)
            .collect(Collectors.joining(", "));
    if (!reasons.isEmpty()) {
      err.printf(
          "vexor: %s: read %d datagrams; rejected: %s%n", file, decoded.datagramCount(), reasons);
    } else if (decoded.datagramCount() == 0) {
      err.printf("vexor: %s: contains no datagrams%n", file);
    }
  }
}
