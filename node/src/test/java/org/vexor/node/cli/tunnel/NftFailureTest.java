package org.vexor.node.cli.tunnel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.vexor.node.cli.tunnel.NetworkLab.await;
import static org.vexor.node.cli.tunnel.NetworkLab.kill;
import static org.vexor.node.cli.tunnel.NetworkLab.networkState;
import static org.vexor.node.cli.tunnel.NetworkLab.sh;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.node.VexorProcess;
import org.vexor.testkit.net.RequiresRoot;

/// Verifies that a failure of `nft` is not mistaken for a missing table, and leaves the host
/// intact.
@RequiresRoot
final class NftFailureTest {
  private static final String PROXY = "198.51.100.2";

  @TempDir private Path directory;
  private NetworkLab lab;

  @BeforeEach
  void open() throws IOException {
    lab = new NetworkLab(directory);
  }

  @AfterEach
  void close() throws IOException {
    if (lab != null) {
      lab.close();
    }
  }

  @Test
  void aProxyDoesNotReplaceAGuardThatItCannotRead() throws Exception {
    kill(lab.startProxy(PROXY, 99));
    sh(lab.proxyHost, "ip link add added type bridge");
    String guard = sh(lab.proxyHost, "nft -s list table inet vexor_forwarding");
    failCommandsContaining("list table inet vexor_forwarding");
    assertFails(lab.spawnProxy(PROXY, 99), "inet vexor_forwarding: injected failure");
    assertEquals(guard, sh(lab.proxyHost, "nft -s list table inet vexor_forwarding"));
  }

  @Test
  void aProxyRestoresItsGuardAndTheHostWithoutListings() throws Exception {
    VexorProcess proxy = lab.startProxy(PROXY, 99);
    failCommandsContaining("list table");
    sh(lab.proxyHost, "nft delete table inet vexor_forwarding");
    await("the guard", () -> sh(lab.proxyHost, "nft list tables").contains("vexor_forwarding"));
    assertEquals(0, proxy.terminate());
    assertTrue(proxy.err().toString().contains("interrupts other proxies"), proxy.err()::toString);
    assertEquals("0", sh(lab.proxyHost, "sysctl -n net.ipv4.conf.eth0.forwarding").strip());
  }

  @Test
  void aFailedTransparentTunnelLeavesNothingBehind() throws Exception {
    var _ = lab.startProxy(PROXY, 99);
    String initialState = networkState(lab.laptop);
    for (String table : new String[] {"vexor_transparent", "vexor_bridges"}) {
      failCommandsContaining(table);
      assertFails(lab.spawnTunnel("transparent"), table + ": injected failure");
      assertEquals(initialState, networkState(lab.laptop));
    }
  }

  @Test
  void aFailureDoesNotDowngradeATransparentTunnelToTcp() throws Exception {
    var _ = lab.startProxy(PROXY, 99);
    String initialState = networkState(lab.laptop);
    failCommandsContaining("tproxy");
    assertFails(lab.spawnTunnel("transparent"), "vexor_transparent: injected failure");
    assertEquals(initialState, networkState(lab.laptop));
  }

  @Test
  void tablesWithoutAnOwnerAreRestored() throws Exception {
    failCommandsContaining("flags owner");
    VexorProcess proxy = lab.startProxy(PROXY, 99);
    VexorProcess tunnel = lab.startTunnel("transparent");
    sh(lab.proxyHost, "nft flush ruleset");
    sh(lab.laptop, "nft flush table inet vexor_transparent");
    awaitLog(proxy, "restored nftables table inet vexor_nat_");
    awaitLog(tunnel, "restored nftables table inet vexor_transparent");
    assertTrue(sh(lab.proxyHost, "nft list ruleset").contains("masquerade"));
    assertEquals(PROXY, lab.sourceSeenOverTcp(lab.laptop, NetworkLab.SERVER, NetworkLab.PORT));
  }

  @Test
  void aTableIsRestoredWhenItsOwnerIsKilled() throws Exception {
    var _ = lab.startProxy(PROXY, 99);
    VexorProcess tunnel = lab.startTunnel("transparent --no-containers");
    awaitLog(tunnel, "proxy ready"); // until then, connections are reset after two seconds
    ProcessHandle.of(tunnel.pid()).orElseThrow().children().forEach(ProcessHandle::destroyForcibly);
    awaitLog(tunnel, "restored nftables table inet vexor_transparent");
    assertEquals(PROXY, lab.sourceSeenOverTcp(lab.laptop, NetworkLab.SERVER, NetworkLab.PORT));
  }

  private static void awaitLog(VexorProcess process, String text) {
    process.await(() -> (process.out() + " " + process.err()).contains(text));
  }

  @Test
  void theOwnersOfTablesSurviveSignalsMeantForVexor() throws Exception {
    var _ = lab.startProxy(PROXY, 99);
    VexorProcess tunnel = lab.startTunnel("transparent");
    String tables = sh(lab.laptop, "nft list tables");
    var owners = ProcessHandle.of(tunnel.pid()).orElseThrow().children().toList();
    assertEquals(4, owners.size());
    owners.forEach(
        each ->
            sh(
                lab.laptop,
                "for s in HUP INT QUIT TERM USR1; do kill -$s " + each.pid() + "; done"));
    assertEquals(tables, sh(lab.laptop, "nft list tables"));
  }

  @Test
  void aSecondTransparentTunnelIsRefusedWithoutNft() throws Exception {
    var _ = lab.startProxy(PROXY, 99);
    var _ = lab.startTunnel("transparent");
    failCommandsContaining("table");
    assertFails(lab.spawnTunnel("transparent"), "another `vexor tunnel transparent` is running");
  }

  /// Puts a wrapper of `nft` on the PATH of the lab's processes. It has no interactive mode.
  private void failCommandsContaining(String text) throws IOException {
    Path script =
        Files.writeString(
            directory.resolve("nft.new"),
            """
        #!/bin/sh
        PATH=${PATH#*:}
        [ "$1" != -i ] || exit 1
        [ "$1" = -f ] || exec nft "$@"
        commands=$(cat)
        case $commands in *"%s"*) echo injected failure; exit 1 ;; esac
        echo "$commands" | nft "$@"
        """
                .formatted(text));
    assertTrue(script.toFile().setExecutable(true));
    Files.move(script, directory.resolve("nft"), StandardCopyOption.ATOMIC_MOVE);
  }

  private static void assertFails(VexorProcess process, String error) throws InterruptedException {
    assertNotEquals(0, process.awaitExit());
    assertTrue(process.err().toString().contains(error), process.err()::toString);
  }
}
