package org.vexor.node.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests how commands report a host that does not suit their configuration.
final class HostConditionsTest {
  /// The label exceeds 63 bytes, so the lookup fails without a DNS query.
  private static final String UNRESOLVABLE = "a".repeat(64) + ".invalid";

  @TempDir private Path directory;

  private CliRun check(String setting) throws IOException {
    String text = "[run]\nshred_version = 1\nrpc = 'localhost'\ngrpc = '9010'\n" + setting;
    Path file = Files.writeString(directory.resolve("vexor.toml"), text);
    return CliRun.of("config", "check", file.toString());
  }

  @Test
  void configCheckWarnsOfAHeapThatIsTooSmall() throws IOException {
    CliRun check = check("stream_max_accounts = 100000000");
    assertEquals(0, check.exitCode(), check.err());
    assertTrue(check.err().contains("MiB is too small for"), check.err());
    assertEquals("", check("").err());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "run --shred-version=1 --tvu-bind=%s:0",
        "run --shred-version=1 --bind-address=%s",
        "run --shred-version=1 --tvu-bind=127.0.0.1:0 --metrics=%s:0",
        "run --shred-version=1 --tvu-bind=127.0.0.1:0 --grpc=%s:0",
        "run --shred-version=1 --tvu-bind=127.0.0.1:0 --source=udp://%s:1",
        "gossip serve --shred-version=1 --listen=%s:0",
        "aggregate --listen=%s:0",
        "tpu serve --listen=%s:0"
      })
  void aListenHostNameThatDoesNotResolveIsATransientFailure(String command) {
    CliRun run = CliRun.of(command.formatted(UNRESOLVABLE).split(" ", -1));
    assertEquals(1, run.exitCode(), run.err());
    assertTrue(run.err().contains("does not resolve"), run.err());
  }

  @Test
  void aMalformedListenAddressIsAConfigurationError() throws IOException {
    assertEquals(2, CliRun.of("run", "--shred-version=1", "--tvu-bind=[::zz]:0").exitCode());
    assertEquals(2, check("metrics = '" + UNRESOLVABLE + ":0'").exitCode());
  }
}
