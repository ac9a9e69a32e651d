package org.vexor.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.vexor.node.cli.CliRun;

/// The program's numbers have ASCII digits and the same separators under every locale.
final class LocaleTest {
  @ParameterizedTest
  @CsvSource({"fa, IR", "ar, EG", "de, DE"})
  void numbersDoNotDependOnTheLocale(String language, String country, @TempDir Path directory)
      throws Exception {
    GeneratedCapture capture = GeneratedCapture.write(directory.resolve("generated.bin"), 7);
    String socket = directory.resolve("status.sock").toString();
    String replayed = String.format(Locale.ROOT, ", %,d datagrams", capture.shreds());
    assertTrue(capture.shreds() >= 1_000, "the number needs a grouping separator");
    try (VexorProcess node =
        VexorProcess.startWithEnvironment(
            Map.of(
                "JAVA_TOOL_OPTIONS", "-Duser.language=" + language + " -Duser.country=" + country),
            "run",
            "--shred-version=" + GeneratedCapture.VERSION,
            "--leader=" + capture.leader(),
            "--tvu-bind=127.0.0.1:0",
            "--backend=udp",
            "--source=file:" + capture.file(),
            "--status-socket=" + socket)) {
      node.await(() -> CliRun.of("status", "--json", "--socket", socket).out().contains(replayed));
      assertEquals(0, node.terminate());
      assertTrue(
          node.err().stream().anyMatch(line -> line.matches("datagrams [0-9]+ = kept [0-9]+ .*")),
          node.err()::toString);
    }
  }
}
