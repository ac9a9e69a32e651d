package org.vexor.node.cli.shreds;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.vexor.base.text.UserFile;
import org.vexor.node.cli.errors.ErrorLine;
import org.vexor.node.cli.files.PathConverter;
import org.vexor.node.process.Progress;
import org.vexor.runtime.status.ConfigException;
import org.vexor.turbine.capture.Capture;
import org.vexor.turbine.capture.CaptureReader;
import org.vexor.turbine.capture.DatagramSink;
import picocli.CommandLine.ITypeConverter;

/// Reads shred capture files, and converts I/O failures into user errors that name the file.
public final class CaptureFiles {
  /// The estimated heap overhead of one byte array in a list.
  private static final int ARRAY_OVERHEAD_BYTES = 24;

  private CaptureFiles() {}

  /// Converts the name of a capture file; `-` is standard input.
  public static final class Name implements ITypeConverter<Path> {
    @Override
    public Path convert(String text) {
      return new PathConverter().convert(text.equals("-") ? "/dev/stdin" : text);
    }
  }

  /// Streams the datagrams of a file to a sink, reports the progress, and prints what was skipped.
  ///
  /// @param file the name in messages
  /// @param copy the file that is read: `file`, or a copy of it
  /// @return false if the file is truncated or corrupt, so that only its start was read
  /// @throws ConfigException if the file is unreadable or its format unknown
  public static boolean read(Path file, Path copy, DatagramSink sink, PrintWriter warnings)
      throws ConfigException {
    if (Files.isDirectory(file)) {
      throw new ConfigException(file + ": is a directory; specify the capture files in it");
    }
    List<String> messages = new ArrayList<>();
    Capture capture;
    // A total of 0 means that the number of datagrams is unknown.
    try (var progress = Progress.of("datagrams read", 0)) {
      var countingSink =
          new DatagramSink() {
            @Override
            public void datagram(byte[] bytes) {
              sink.datagram(bytes);
              progress.add(1);
            }

            @Override
            public void warning(String message) {
              messages.add(message);
            }
          };
      capture = CaptureReader.read(copy, countingSink);
      if (capture instanceof Capture.NotRecognised failure) {
        throw new ConfigException(file + ": not a shred capture: " + failure.message());
      }
    } catch (IOException e) {
      throw new ConfigException(file + ": " + UserFile.reason(e), e);
    }
    messages.forEach(message -> ErrorLine.print(warnings, file + ": " + message));
    return capture instanceof Capture.Recognised read && read.endsShort().isEmpty();
  }

  /// Loads all datagrams of a file into memory, and prints what was skipped.
  ///
  /// @throws ConfigException if the file is unreadable, its format is unknown, or its datagrams
  ///   need more than half of the maximum heap size
  static List<byte[]> readAll(Path file, PrintWriter warnings) throws ConfigException {
    List<byte[]> datagrams = new ArrayList<>();
    long maxBytes = Runtime.getRuntime().maxMemory() / 2;
    long[] requiredBytes = {0};
    boolean _ =
        read(
            file,
            file,
            datagram -> {
              requiredBytes[0] += datagram.length + ARRAY_OVERHEAD_BYTES;
              if (requiredBytes[0] <= maxBytes) {
                datagrams.add(datagram);
              }
            },
            warnings);
    if (requiredBytes[0] > maxBytes) {
      throw new ConfigException(
          "%s: too large: its datagrams need %d MiB of memory, and the limit is %d MiB; split the file"
              .formatted(file, requiredBytes[0] >> 20, maxBytes >> 20));
    }
    return datagrams;
  }
}
