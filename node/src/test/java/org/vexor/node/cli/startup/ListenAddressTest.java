package org.vexor.node.cli.startup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.node.cli.CliRun;
import org.vexor.node.cli.VexorCommand;
import org.vexor.node.cli.options.LogOptions;
import org.vexor.node.manual.CommandTree;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/// Checks that every long-running command waits for each address that it binds.
final class ListenAddressTest {
  /// Options whose ADDR belongs to another host.
  private static final Set<String> REMOTE = Set.of("--forward", "--dns");

  @TempDir private Path directory;

  @Test
  void everyOptionWithAnAddressIsALocalOrARemoteOne() {
    var unknown = new TreeSet<String>();
    for (CommandSpec command : CommandTree.all(VexorCommand.commandLine().getCommandSpec())) {
      for (OptionSpec option : command.options()) {
        if (LogOptions.isLongRunning(command)
            && option.paramLabel().contains("ADDR")
            && Stream.of("192.0.2.9", "192.0.2.9:1")
                .allMatch(value -> ListenAddress.parse(List.of(option.names()), value).isEmpty())) {
          unknown.add(CommandTree.name(option));
        }
      }
    }
    assertEquals(REMOTE, unknown, "add an option that binds an address to ListenAddress");
  }

  @Test
  void wildcardLoopbackAndMulticastAddressesAreNotMissing() {
    for (String address : List.of("0.0.0.0", "127.0.0.9", "233.252.0.1")) {
      assertFalse(ListenAddress.isMissing(InetAddress.ofLiteral(address)), address);
    }
  }

  @Test
  void configCheckWarnsOfAMissingAddress() throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("vexor.toml"),
            "[run]\nshred_version = 1\nrpc = 'localhost'\ngrpc = \"192.0.2.9:9\"\n");
    CliRun run = CliRun.of(Map.of(), "config", "check", file.toString());
    assertEquals(0, run.exitCode(), run.err());
    assertTrue(run.err().contains("would wait for the local address 192.0.2.9"), run.err());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "[run];shred_version = 1;rpc = 'localhost';gossip_bind = '192.0.2.9:9'",
        "[run];shred_version = 1;rpc = 'localhost';tvu_bind = '192.0.2.9:9';votor_bind = '192.0.2.9:10'"
            + ";entrypoint = ['127.0.0.1:9'];gossip_bind = '192.0.2.9:11'"
            + ";[masque];enabled = true;proxy_host = '127.0.0.1';proxy_port = 9;bind = true",
        "[proxy];listen = '127.0.0.1:0';self_signed = 'pki';ip_pool = ['192.0.2.8/29']"
            + ";metrics = '192.0.2.9:9'"
      })
  void anAddressThatIsNotBoundLocallyOrIsAssignedByTheCommandIsNotAwaited(String lines)
      throws IOException {
    Path file = Files.writeString(directory.resolve("vexor.toml"), lines.replace(';', '\n'));
    CliRun run = CliRun.of(Map.of(), "config", "check", file.toString());
    assertEquals(0, run.exitCode(), run.err());
    assertFalse(run.err().contains("would wait"), run.err());
  }

  /// The message must name the first option.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "run --metrics=BUSY --shred-version=1 --tvu-bind=127.0.0.1:0 --backend=udp",
        "run --grpc=BUSY --shred-version=1 --tvu-bind=127.0.0.1:0 --backend=udp --ledger=DIR",
        "run --sse=BUSY --shred-version=1 --tvu-bind=127.0.0.1:0 --backend=udp --ledger=DIR",
        "run --rpc-bind=BUSY --entrypoint=127.0.0.1:9 --rpc=http://127.0.0.1:9 --backend=udp --ledger=DIR",
        "tunnel socks --listen=BUSY --proxy=127.0.0.1:9",
        "proxy --metrics=BUSY --listen=127.0.0.1:0 --self-signed=DIR",
        "proxy --listen=BUSY --self-signed=DIR",
        "tunnel socks --metrics=BUSY --proxy=127.0.0.1:9 --listen=127.0.0.1:0"
      })
  void aPortInUseEndsTheCommandBeforeItStartsAnything(String line) throws IOException {
    Path output = directory.resolve("output");
    try (var busy = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
      String address = "127.0.0.1:" + busy.getLocalPort();
      String[] arguments =
          line.replace("BUSY", address).replace("DIR", output.toString()).split(" ");
      CliRun run = CliRun.of(CliRun.defaultEnvironment(arguments), arguments);
      String option = line.substring(line.indexOf("--"), line.indexOf('='));
      assertEquals(2, run.exitCode(), run.err());
      assertTrue(run.err().contains(option + ": cannot bind TCP port " + address), run.err());
      assertFalse(run.err().contains("TVU started"), run.err());
      assertFalse(Files.exists(output));
    }
  }

  @Test
  void theIpv6WildcardOfANativeUdpPortDoesNotNeedIpv6() {
    assertFalse(new ListenAddress("--tvu-bind", InetAddress.ofLiteral("::")).needsIpv6());
    assertTrue(new ListenAddress("--tvu-bind", InetAddress.ofLiteral("::1")).needsIpv6());
    assertTrue(new ListenAddress("--grpc", InetAddress.ofLiteral("::")).needsIpv6());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --tvu-bind | RUN --tvu-bind 192.0.2.9:0
          --bind-address | RUN --bind-address 192.0.2.9 --dynamic-port-range 29100-29120
          --source | RUN --tvu-bind 127.0.0.1:0 --source private+udp://192.0.2.9:9
          --grpc | RUN --tvu-bind 127.0.0.1:0 --grpc 192.0.2.9:0
          --metrics | RUN --tvu-bind 127.0.0.1:0 --metrics 192.0.2.9:0
          --listen | proxy --config DIR/vexor.toml
          --bound-udp | proxy --listen 127.0.0.1:0 --self-signed DIR --bound-udp 192.0.2.9=192.0.2.1
          --listen | aggregate --listen 192.0.2.9:0 --token DIR/token
          --listen | tunnel socks --proxy 127.0.0.1:9 --listen 192.0.2.9:0 --socks-auth a:b
          --listen | tunnel udp --proxy 127.0.0.1:9 --target a:1 --listen 192.0.2.9:0 --target b:1 --listen 127.0.0.1:0
          --listen | gossip serve --listen 192.0.2.9:0 --shred-version 1
          --listen | tpu serve --listen 192.0.2.9:0
          --metrics | localnet --metrics 192.0.2.9:0
          """)
  void theCommandWaitsForAMissingAddress(String option, String commandLine)
      throws IOException, InterruptedException {
    Files.writeString(directory.resolve("token"), "0123456789abcdef");
    Files.writeString(directory.resolve("vexor.toml"), "[proxy]\nlisten = \"192.0.2.9:443\"\n");
    String[] arguments =
        commandLine
            .replace("RUN", "run --backend udp --shred-version 1 --status-socket none")
            .replace("DIR", directory.toString())
            .split(" ", -1);
    var out = new StringWriter();
    var err = new StringWriter();
    // Interrupts the command once it reports the wait, which ends the wait like its timeout.
    var interrupting =
        new PrintWriter(err) {
          @Override
          public void flush() {
            if (err.toString().contains("waiting for the local address")) {
              Thread.currentThread().interrupt();
            }
          }
        };
    int[] exitCode = {-1};
    Thread.ofPlatform()
        .daemon()
        .start(
            () ->
                exitCode[0] =
                    VexorCommand.commandLine(CliRun.defaultEnvironment(arguments))
                        .setOut(new PrintWriter(out))
                        .setErr(interrupting)
                        .execute(arguments))
        .join();
    assertTrue(
        err.toString().contains("waiting for the local address 192.0.2.9 (" + option + ")"),
        err::toString);
    assertEquals(1, exitCode[0], err::toString);
    assertEquals("", out.toString());
  }
}
