package org.vexor.node.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.node.settings.Secrets;

final class MisplacedSecretsTest {
  /// A part of every secret below.
  private static final String MARKER = "213";

  private static final String BASE58 = "a213".repeat(22);

  private static final List<String> SECRETS =
      List.of(
          BASE58,
          "a213".repeat(32),
          "/213".repeat(21) + "aQ==",
          "[" + "213,".repeat(63) + "213]",
          "[\n" + "213,\n".repeat(63) + "213\n]",
          "https://rpc.invalid/?api-key=a213",
          "wss://rpc.invalid/v2/" + "a213".repeat(8),
          "nats://user:213#213@nats.invalid");

  @ParameterizedTest
  @ValueSource(
      strings = {
        "run SECRET",
        "keygen --show SECRET",
        "config check SECRET",
        "run --config SECRET",
        "send --rpc http://127.0.0.1:9 SECRET",
        "send --rpc http://127.0.0.1:9 --identity SECRET text"
      })
  void errorsDoNotQuoteASecret(String command) {
    for (String secret : SECRETS) {
      String[] arguments =
          Arrays.stream(command.split(" ", -1))
              .map(word -> word.replace("SECRET", secret))
              .toArray(String[]::new);
      CliRun run = CliRun.of(Map.of(), arguments);
      assertEquals(2, run.exitCode(), run.err());
      assertHidden(run);
    }
  }

  @Test
  void anUnquotedByteArrayIsNotPrinted() {
    assertHidden(CliRun.of(Map.of(), ("run [" + "213, ".repeat(63) + "213]").split(" ", -1)));
  }

  @Test
  void aKeypairInTheEnvironmentIsNotPrinted() {
    var environment = Map.of("VEXOR_SEND_IDENTITY", BASE58);
    assertHidden(CliRun.of(environment, "send", "--rpc", "http://127.0.0.1:9", "text"));
    assertHidden(CliRun.of(environment, "config", "show", "send"));
  }

  @Test
  void otherTextIsKept() {
    for (String message :
        List.of(
            "sent/" + BASE58 + ".b64: no such file",
            "Vote111111111111111111111111111111111111111 has no stake",
            "http://127.0.0.1:8899/v2?api-key=...: connection refused",
            "use http://[NAME:PASSWORD@]HOST:PORT or https://HOST[:PORT]",
            "--ca requires an https:// URL",
            "'https://proxy.invalid/udp/{target_host}/' lacks {target_port}")) {
      assertEquals(message, Secrets.redact(message));
    }
  }

  private static void assertHidden(CliRun run) {
    String output = run.out() + run.err();
    assertFalse(output.isBlank() || output.contains(MARKER), output);
  }
}
