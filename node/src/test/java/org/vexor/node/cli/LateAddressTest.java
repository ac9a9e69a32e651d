package org.vexor.node.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.vexor.node.VexorProcess;
import org.vexor.testkit.net.RequiresRoot;
import org.vexor.testkit.net.VirtualHosts;

/// Starts a command in a network namespace that cannot bind its listen address yet.
@EnabledOnOs(OS.LINUX)
@RequiresRoot
final class LateAddressTest {
  private static VexorProcess serveGossip(VirtualHosts.Host host, String address)
      throws IOException {
    var wrapper = new ArrayList<>(List.of("ip", "netns", "exec", host.namespace()));
    wrapper.addAll(List.of("env", "JAVA_TOOL_OPTIONS=-XX:TieredStopAtLevel=1"));
    return VexorProcess.startWithWrapper(
        wrapper, "gossip", "serve", "--listen=" + address + ":8001", "--shred-version=1");
  }

  @Test
  void listensOnceTheAddressIsAssignedAndStopsOnSigtermBeforeThat() throws Exception {
    try (VirtualHosts hosts = VirtualHosts.create("late")) {
      VirtualHosts.Host host = hosts.left();
      // Duplicate address detection sends one probe a second, so the address stays tentative.
      host.run("sysctl", "-qw", "net.ipv6.conf.v0.dad_transmits=200");
      host.ip("addr", "add", "fd77::9/64", "dev", "v0");
      try (VexorProcess tentative = serveGossip(host, "[fd77::9]")) {
        tentative.awaitErr(line -> line.contains("fd77::9 (--listen): it is tentative"));
        assertEquals(0, tentative.terminate());
        assertEquals(List.of(), tentative.out());
      }
      try (VexorProcess late = serveGossip(host, "10.77.0.9")) {
        late.awaitErr(line -> line.endsWith("(this host has 10.77.0.1, 127.0.0.1)"));
        host.ip("addr", "add", "10.77.0.9/24", "dev", "v0");
        late.await(() -> !late.out().isEmpty());
        assertTrue(late.out().getFirst().contains("on 10.77.0.9:8001"), late.out()::toString);
        assertEquals(0, late.terminate());
      }
    }
  }

  @Test
  void anIpv6AddressIsRefusedWhereIpv6IsDisabled() throws Exception {
    try (VirtualHosts hosts = VirtualHosts.create("late")) {
      hosts.left().run("sysctl", "-qw", "net.ipv6.conf.all.disable_ipv6=1");
      try (VexorProcess process = serveGossip(hosts.left(), "[::1]")) {
        assertEquals(2, process.awaitExit());
        assertTrue(process.err().getLast().contains("disable_ipv6"), process.err()::toString);
      }
    }
  }
}
