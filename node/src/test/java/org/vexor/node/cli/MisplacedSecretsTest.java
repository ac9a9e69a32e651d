package org.vexor.node.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.node.settings.SecretFile;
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
          "a213".repeat(19) + "\n//21a213aQ==",
          "key:\n-----BEGIN PRIVATE KEY-----\na213\n-----END PRIVATE KEY-----",
          "user:a213@proxy.invalid:1",
          "rpc.invalid:1/?api-key=a213",
          "https://rpc.invalid/?api-key=a213",
          "wss://rpc.invalid/v2/" + "a213".repeat(8),
          "https://rpc.invalid/a213",
          "rpc.invalid:1/a213",
          "a213@nats.invalid:1",
          "opentls://a213@nats.invalid",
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

  @ParameterizedTest
  @ValueSource(
      strings = {
        "aggregate --listen 1 --token a213",
        "aggregate --listen 1 --read-token a213",
        "proxy --listen 127.0.0.1:1 --auth user:a213",
        "run --shred-version 1 --report-to http://127.0.0.1:9 --report-token a213",
        "run --nats-creds a213",
        "run --stream-tokens a213",
        "stream http://127.0.0.1:9 --token-file a213"
      })
  void aTokenInsteadOfItsFileIsRejected(String command) {
    CliRun run = CliRun.of(Map.of(), command.split(" ", -1));
    assertHidden(run);
    assertTrue(run.err().contains(SecretFile.FILE_EXPECTED), run.err());
  }

  @Test
  void unmatchedValuesAreOmitted() {
    assertHidden(CliRun.of(Map.of(), "run", "--x-token", "a213"));
    assertHidden(CliRun.of(Map.of(), "run", "--x-token=a213"));
    assertHidden(CliRun.of(Map.of(), "tunnel", "sock", "--auth", "user:a213"));
    assertHidden(CliRun.of(Map.of(), "doctor", "--auth user:a213"));
    assertHidden(CliRun.of(Map.of(), "doctor", "--auth", "bearer", "a213"));
    assertHidden(CliRun.of(Map.of(), "doctor", "--auth", "user", "a213"));
    assertHidden(CliRun.of(Map.of(), "doctor", "--ca", "--auth=user:'a213"));
    assertTrue(CliRun.of(Map.of(), "proxy", "--auth=a", "--json", "b").err().contains("'b'"));
  }

  @Test
  void aPasswordInsteadOfTheProxysCredentialsFileIsRejected(@TempDir Path directory)
      throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("vexor.toml"), "[proxy]\nself_signed='pki'\nauth='user:password'\n");
    assertEquals(
        List.of("vexor: " + file + ": proxy.auth: " + SecretFile.FILE_EXPECTED),
        CliRun.of(Map.of(), "config", "check", file.toString()).errLines());
  }

  @Test
  void keygenExplainsHowToImportAKey() {
    CliRun run = CliRun.of(Map.of(), "keygen", "KEY=" + BASE58 + "\r");
    assertHidden(run);
    assertTrue(run.err().contains("--from -"), run.err());
  }

  @Test
  void anUnquotedByteArrayIsNotPrinted() {
    assertHidden(CliRun.of(Map.of(), ("run [" + "213, ".repeat(63) + "213]").split(" ", -1)));
  }

  @Test
  void aSecretInTheEnvironmentIsNotPrinted() {
    var environment = Map.of("VEXOR_SEND_IDENTITY", BASE58);
    assertHidden(CliRun.of(environment, "send", "--rpc", "http://127.0.0.1:9", "text"));
    assertHidden(CliRun.of(environment, "config", "show", "send"));
    assertHidden(CliRun.of(Map.of("VEXOR_RUN_RPC", "rpc.invalid/a213"), "config", "show", "run"));
    assertHidden(CliRun.of(Map.of("VEXOR_RUN_WS", "rpc.invalid/a213"), "config", "show", "run"));
    assertHidden(CliRun.of(Map.of("VEXOR_AGGREGATE_TOKEN", "a213"), "config", "show", "aggregate"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "run | nats | a213@h:1 | ***@h:1",
        "run | nats | a213@h:1,u:a213@i:2,tls://a213@j | ***@h:1,***@i:2,tls://***@j",
        "run | nats | nats://u:a213,a213@h | nats://***@h",
        "run | rpc | https://h/?k=a213,a213 | https://h/***",
        "run | rpc | https://h/?k=a213@a213 | https://***",
        "run | report_to | h?a213 | h/***",
        "run | source | udp://239.0.0.1:1?interface=a | udp://239.0.0.1:1?interface=a",
        "proxy | upstream | a213@h:1/a213 | ***@h:1/***",
        "proxy | stakes | rpc.invalid/a213 | rpc.invalid/***",
        "proxy | stakes | /etc/stakes.csv | /etc/stakes.csv"
      })
  void configShowPrintsOnlySchemeHostAndPort(
      String command, String key, String value, String shown) {
    String variable = ("VEXOR_" + command + "_" + key).toUpperCase(Locale.ROOT);
    String out = CliRun.of(Map.of(variable, value), "config", "show", command).out();
    assertTrue(out.contains(key + " = " + shown + "   ("), out);
  }

  @Test
  void aTrailingLineEndIsNotPartOfAVariable() {
    String out = CliRun.of(Map.of("VEXOR_RUN_LEDGER", "a \r\n"), "config", "show", "run").out();
    assertTrue(out.contains("ledger = a    (VEXOR_RUN_LEDGER)"), out);
  }

  @Test
  void otherTextIsKept() {
    for (String message :
        List.of(
            "sent/" + BASE58 + ".b64: no such file",
            "Vote111111111111111111111111111111111111111 has no stake",
            "http://127.0.0.1:8899/***: connection refused",
            "use http://[NAME:PASSWORD@]HOST:PORT or https://HOST[:PORT]",
            "'https:/proxy.invalid:1' is not valid",
            "udp://GROUP:PORT?interface=NAME",
            "--cut-off 1@5: conf.d/a.toml allows 10.0.0.0/8",
            "--ca requires an https:// URL",
            "'https://proxy.invalid/***' lacks {target_port}")) {
      assertEquals(message, Secrets.redact(message));
    }
  }

  private static void assertHidden(CliRun run) {
    String output = run.out() + run.err();
    assertFalse(output.isBlank() || output.contains(MARKER), output);
  }
}
