package org.vexor.node.cli.shreds;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.node.VexorProcess;
import org.vexor.node.cli.CliRun;
import org.vexor.turbine.capture.CaptureWriter;

/// Every command that reads a capture reports the frames that it has skipped.
final class SkippedFramesTest {
  private static final String WARNING = "capture.pcap: skipped 1 of 1 frames: not UDP";

  @TempDir private Path directory;
  private Path capture;

  @BeforeEach
  void writeCaptureOfTcp() throws IOException {
    var out = new ByteArrayOutputStream();
    try (CaptureWriter writer = CaptureWriter.pcap(out, 8000, 8001)) {
      writer.write(0, new byte[40], 0, 40);
    }
    byte[] pcap = out.toByteArray();
    pcap[24 + 16 + 9] = 6; // the first packet's IP protocol
    capture = Files.write(directory.resolve("capture.pcap"), pcap);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "shreds decode FILE",
        "shreds replay FILE --to 127.0.0.1:9",
        "ledger import DIR FILE"
      })
  void aCommandPrintsThemOnce(String command) {
    String[] arguments = command.split(" ", -1);
    for (int i = 0; i < arguments.length; i++) {
      arguments[i] =
          switch (arguments[i]) {
            case "FILE" -> capture.toString();
            case "DIR" -> directory.resolve("ledger").toString();
            default -> arguments[i];
          };
    }
    String err = CliRun.of(arguments).err();
    assertEquals(1, err.lines().filter(line -> line.endsWith(WARNING)).count(), err);
  }

  @Test
  void aNodeLogsThem() throws Exception {
    try (VexorProcess node =
        VexorProcess.start(
            "run",
            "--shred-version=1",
            "--allow-unverified-shreds",
            "--tvu-bind=127.0.0.1:0",
            "--backend=udp",
            "--source=file:" + capture,
            "--status-socket=none")) {
      var _ = node.awaitErr(line -> line.endsWith(WARNING));
      assertEquals(0, node.terminate());
    }
  }
}
