package org.vexor.node.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the warnings and refusals for options of `vexor run` that would have no effect.
final class NoEffectTest {
  @TempDir private Path directory;

  /// Runs a command on a file, in which each `;` of `toml` becomes a line break.
  private CliRun run(String toml, String... command) throws IOException {
    Path file = Files.writeString(directory.resolve("v.toml"), toml.replace(";", "\n"));
    return CliRun.of(Map.of("VEXOR_CONFIG", file.toString()), command);
  }

  /// Returns the keys of which `config check` warns, in alphabetical order.
  private String warnedKeys(String toml) throws IOException {
    CliRun check = run(toml, "config", "check");
    assertEquals(0, check.exitCode(), check.err());
    return String.join(
        " ",
        check.errLines().stream()
            .map(
                line ->
                    line.replaceFirst("^warning: .*v.toml: run\\.(\\w+) has no effect .*", "$1"))
            .sorted()
            .toList());
  }

  @Test
  void anOptionWarnsOnlyWithoutItsPrerequisite() throws IOException {
    String dependent =
        """
        [run];shred_version=1;ledger_size=1;serve_repair_port=1;retransmit_limit=1;gossip_port=2
        public_address='192.0.2.1';public_tvu_address='192.0.2.1:1';advertise_shared_tvu=true;contacts='c'
        no_grpc_compression=true;grpc_max_request=1;stream_max_filters=1
        stream_max_accounts=1;stream_max_subscribers=1;lookup_table_cache=1;nats_stream='s';nats_replicas=1
        report_as='n';report_proxy='127.0.0.1:1';rpc='localhost';ws='ws://127.0.0.1:1';threads='shared'
        interface='lo';xdp_mode='generic';queues='all';xdp_confirm=1
        """;
    assertEquals(
        """
        advertise_shared_tvu contacts gossip_port grpc_max_request interface \
        ledger_size lookup_table_cache nats_replicas nats_stream no_grpc_compression public_address \
        public_tvu_address queues report_as report_proxy retransmit_limit serve_repair_port \
        stream_max_accounts stream_max_filters stream_max_subscribers threads ws xdp_confirm xdp_mode""",
        warnedKeys(dependent + "backend='udp';verify_threads=1"));
    assertEquals(
        "",
        warnedKeys(
            dependent
                + "ledger='l';entrypoint='127.0.0.1:1';retransmit=true;grpc=1;nats='127.0.0.1:1'"
                + ";report_to='http://127.0.0.1:1';rpc_bind=2"));
    assertEquals(
        "epoch_start no_serve_repair queues",
        warnedKeys(
            "[run];allow_unverified_shreds=true;entrypoint='127.0.0.1:1';queues='all';epoch_start=1;no_serve_repair=true"));
  }

  @Test
  void runAndConfigCheckGiveTheSameMessages() throws IOException {
    String node =
        "[run];allow_unverified_shreds=true;shred_version=1;tvu_bind='127.0.0.1:0';backend='udp';status_socket='none';";
    for (String refused :
        List.of(
            "[masque];proxy_host='127.0.0.1';policy='require'",
            "tvu_allow='10.0.0.0/8';[masque];enabled=true;proxy_host='127.0.0.1';bind=true",
            "ledger='pom.xml'")) {
      CliRun check = run(node + refused, "config", "check");
      assertEquals(2, check.exitCode(), refused);
      assertEquals(check, run(node + refused, "run"));
    }
    // The TVU port is in use, so this node exits after its warnings.
    try (var occupied = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
      String warned =
          node.replace(":0", ":" + occupied.getLocalPort())
              + "log_level='gosip=debug';ledger_size=1;[masque];proxy_port=1";
      List<String> warnings = run(warned, "config", "check").errLines();
      assertEquals(3, warnings.size(), warnings.toString());
      assertTrue(
          warnings.toString().contains("'gosip' is not a known component; did you mean 'gossip'?"));
      CliRun run = run(warned, "run");
      assertTrue(run.errLines().containsAll(warnings), run.err());
    }
  }

  @Test
  void anOptionFromTheCommandLineKeepsItsName() throws IOException {
    assertEquals(
        List.of("vexor: --ledger pom.xml: not a directory"),
        run("[run];allow_unverified_shreds=true;shred_version=1", "run", "--ledger=pom.xml")
            .errLines());
  }

  @Test
  void theLimitsOfRepairWarnWithoutRepair() throws IOException {
    String limits =
        "[run];allow_unverified_shreds=true;shred_version=1;backfill_slots=100;repair_timeout=5;";
    String gossip = "entrypoint='127.0.0.1:1';";
    assertEquals("", warnedKeys(limits + gossip));
    assertEquals("backfill_slots repair_timeout", warnedKeys(limits + gossip + "no_repair=true"));
    assertEquals("backfill_slots repair_timeout", warnedKeys(limits));
  }
}
