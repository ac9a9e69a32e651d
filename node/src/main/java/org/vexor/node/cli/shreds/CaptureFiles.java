package org.vexor.node.cli.shreds;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.vexor.base.text.UserFile;
import org.vexor.node.cli.common.UserException;
import org.vexor.node.process.Progress;
import org.vexor.turbine.capture.Capture;
import org.vexor.turbine.capture.CaptureReader;
import org.vexor.turbine.capture.DatagramSink;

/// Reads shred capture files, and converts I/O failures into user errors that name the file.
public final class CaptureFiles {
  /// The estimated heap overhead of one byte array in a list.
  private static final int ARRAY_OVERHEAD_BYTES = 24;

  private CaptureFiles() {}

  /// Streams the datagrams of a file to a sink, and reports the progress.
  ///
  /// @return a description of the capture, which [#warnIfTruncated] accepts
  /// @throws UserException if the file is unreadable or its format unknown
  public static Capture.Recognised read(Path file, DatagramSink sink) throws UserException {
    return read(file, file, sink);
  }

  /// Like [#read(Path, DatagramSink)], but reads `copy`. Errors name `file`.
  public static Capture.Recognised read(Path file, Path copy, DatagramSink sink)
      throws UserException {
    if (Files.isDirectory(file)) {
      throw new UserException(file + ": is a directory; specify the capture files in it");
    }
    // A total of 0 means that the number of datagrams is unknown.
    try (var progress = Progress.of("datagrams read", 0)) {
      DatagramSink countingSink =
          datagram -> {
            sink.datagram(datagram);
            progress.add(1);
          };
      return switch (CaptureReader.read(copy, countingSink)) {
        case Capture.Recognised capture -> capture;
        case Capture.NotRecognised unrecognized ->
            throw new UserException(file + ": not a shred capture: " + unrecognized.message());
      };
    } catch (IOException e) {
      throw new UserException(file + ": " + UserFile.reason(e), e);
    }
  }

  /// Loads all datagrams of a file into memory, and prints the warnings of [#warnIfTruncated].
  ///
  /// @throws UserException if the file is unreadable, its format is unknown, or its datagrams need
  ///   more than half of the maximum heap size
  static List<byte[]> readAll(Path file, PrintWriter warnings) throws UserException {
    List<byte[]> datagrams = new ArrayList<>();
    long maxBytes = Runtime.getRuntime().maxMemory() / 2;
    long[] requiredBytes = {0};
    Capture.Recognised capture =
        read(
            file,
            datagram -> {
              requiredBytes[0] += datagram.length + ARRAY_OVERHEAD_BYTES;
              if (requiredBytes[0] <= maxBytes) {
                datagrams.add(datagram);
              }
            });
    if (requiredBytes[0] > maxBytes) {
      throw new UserException(
          "%s: too large: its datagrams need %d MiB of memory, and the limit is %d MiB; split the file"
              .formatted(file, requiredBytes[0] >> 20, maxBytes >> 20));
    }
    warnIfTruncated(file, capture, warnings);
    return datagrams;
  }

  /// Prints a warning if the file ends in the middle of a record, or if it contains packets that
  /// were truncated by the capture's snapshot length.
  public static void warnIfTruncated(Path file, Capture.Recognised capture, PrintWriter warnings) {
    capture
        .endsShort()
        .ifPresent(
            detail ->
                warnings.printf(
                    "vexor: %s: truncated; using the complete records: %s%n", file, detail));
    if (capture.framesCut() > 0) {
      warnings.printf(
          "vexor: %s: skipped %d datagrams truncated by the snapshot length; capture with: tcpdump -s 0%n",
          file, capture.framesCut());
    }
    warnings.flush();
  }
}
