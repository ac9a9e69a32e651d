package org.vexor.packet.xdp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.vexor.linux.bpf.XdpMode;
import org.vexor.packet.Endpoint;
import org.vexor.packet.PortException;
import org.vexor.packet.PortOptions;
import org.vexor.packet.batch.BatchEngine;
import org.vexor.packet.xdp.device.DeviceMode;
import org.vexor.testkit.net.RequiresRoot;
import org.vexor.testkit.net.VirtualHosts;

/// Checks that a failure to open an AF_XDP engine or port reports its cause and a fix, and leaves
/// nothing open.
///
/// The tests join two virtual hosts by a veth pair, named `v0` at both ends, and open the engines
/// on the left host.
@RequiresRoot
final class XdpRefusalTest {
  private static VirtualHosts hosts;

  @BeforeAll
  static void createHosts() {
    hosts = VirtualHosts.create("packet-xdp");
  }

  @AfterAll
  static void removeHosts() {
    hosts.close();
  }

  private static XdpEngine open(XdpOptions options) {
    return XdpLab.inNamespace(
        hosts.left(),
        () -> {
          var socketEngine = new BatchEngine(XdpLab.ENGINE_OPTIONS);
          try {
            return XdpEngine.open(options, socketEngine, XdpLab.ENGINE_OPTIONS);
          } catch (RuntimeException e) {
            socketEngine.close();
            throw e;
          }
        });
  }

  private static PortException assertOpenFails(XdpOptions options) {
    PortException error = assertThrows(PortException.class, () -> open(options).close());
    assertFalse(error.remedy().isEmpty(), error::getMessage);
    // If the failed attempt leaked nothing, an engine in generic mode opens at once.
    open(XdpLab.smallRingOptions().withMode(DeviceMode.GENERIC)).close();
    return error;
  }

  private static void assertMessageContains(PortException error, String... parts) {
    String message = String.valueOf(error.getMessage());
    for (String part : parts) {
      assertTrue(message.contains(part), message);
    }
  }

  @Test
  void reportsMissingInterface() {
    // The numbers are the RX, fill and TX ring sizes; the zeros disable busy polling and the
    // confirmation timeout.
    XdpOptions options = new XdpOptions("nic7", DeviceMode.AUTO, List.of(0), 64, 64, 64, 0, 0);
    assertMessageContains(assertOpenFails(options), "nic7", "no such interface", "ip link");
  }

  @Test
  void reportsMissingQueue() {
    assertMessageContains(
        assertOpenFails(XdpLab.smallRingOptions().withQueues(List.of(5))),
        "queue 5 does not exist",
        "0 to 0");
  }

  @Test
  void reportsMtuTooLargeForNativeMode() {
    // veth rejects a native XDP program if the MTU of its peer is too large.
    hosts.right().ip("link", "set", "v0", "mtu", "9000");
    try {
      assertMessageContains(
          assertOpenFails(XdpLab.smallRingOptions().withMode(DeviceMode.NATIVE)), "ERANGE", "mtu");
      try (XdpEngine autoModeEngine = open(XdpLab.smallRingOptions())) {
        assertEquals(
            "generic, copy", autoModeEngine.report().mode(), "must fall back to generic mode");
        assertEquals("auto", autoModeEngine.report().device().orElseThrow().requestedMode());
        assertExplainsGenericMode(autoModeEngine);
      }
    } finally {
      hosts.right().ip("link", "set", "v0", "mtu", "1500");
    }
  }

  @Test
  void explainsGenericModeWithoutDriverSupport() {
    // veth has no native XDP if its peer has more transmit queues than it has receive queues.
    hosts
        .left()
        .ip(
            "link add w0 numrxqueues 1 numtxqueues 1 type veth peer name w1 numrxqueues 4 numtxqueues 4"
                .split(" ", -1));
    hosts.left().ip("link", "set", "w0", "up");
    hosts.left().ip("link", "set", "w1", "up");
    hosts.left().awaitRunning("w0");
    try (XdpEngine engine =
        open(new XdpOptions("w0", DeviceMode.AUTO, List.of(0), 64, 64, 64, 0, 0))) {
      assertExplainsGenericMode(engine);
      assertTrue(engine.report().notes().toString().contains("ethtool -L PEER tx 1"));
    } finally {
      hosts.left().ip("link", "delete", "w0");
    }
  }

  private static void assertExplainsGenericMode(XdpEngine engine) {
    String notes = engine.report().notes().toString();
    assertTrue(notes.contains("generic mode, because the driver"), notes);
  }

  @Test
  void reportsUnsupportedZeroCopy() {
    assertMessageContains(
        assertOpenFails(XdpLab.smallRingOptions().withMode(DeviceMode.ZERO_COPY)),
        "EOPNOTSUPP",
        "copy mode");
  }

  @Test
  void reportsUnsupportedNativeModeOnLoopback() {
    XdpOptions options = new XdpOptions("lo", DeviceMode.NATIVE, List.of(0), 64, 64, 64, 0, 0);
    assertMessageContains(assertOpenFails(options), "EOPNOTSUPP", "generic");
  }

  @ParameterizedTest
  @EnumSource(names = {"NATIVE", "GENERIC"})
  void reportsForeignProgram(XdpMode mode) {
    try (ForeignProgram foreign = ForeignProgram.attach(hosts.left(), mode)) {
      for (DeviceMode requested : new DeviceMode[] {DeviceMode.AUTO, DeviceMode.GENERIC}) {
        PortException error =
            assertThrows(
                PortException.class,
                () -> open(XdpLab.smallRingOptions().withMode(requested)).close());
        assertMessageContains(
            error, "program id " + foreign.id() + " (foreign)", "bpftool prog show");
      }
    }
    open(XdpLab.smallRingOptions()).close();
  }

  @Test
  void reportsQueueAndModeConflicts() {
    try (XdpEngine firstEngine = open(XdpLab.smallRingOptions().withMode(DeviceMode.GENERIC))) {
      PortException queueError =
          assertThrows(
              PortException.class,
              () -> open(XdpLab.smallRingOptions().withMode(DeviceMode.GENERIC)).close());
      assertMessageContains(queueError, "queue 0", "different queues");
      PortException modeError =
          assertThrows(PortException.class, () -> open(XdpLab.smallRingOptions()).close());
      assertMessageContains(modeError, "attached in mode generic");
      assertTrue(firstEngine.report().toText().startsWith("AF_XDP"));
    }
  }

  @Test
  void rejectsSshPortAndPortSharedWithAnotherProcess() throws IOException {
    try (XdpEngine engine = open(XdpLab.smallRingOptions().withMode(DeviceMode.GENERIC))) {
      Endpoint sshAddress = XdpLab.endpoint("0.0.0.0", 22);
      assertMessageContains(
          assertThrows(
              PortException.class, () -> engine.open(PortOptions.bind(sshAddress), (_, _) -> {})),
          "22",
          "another port");
      Process otherProcess =
          new ProcessBuilder(
                  "ip",
                  "netns",
                  "exec",
                  hosts.left().namespace(),
                  "python3",
                  "-c",
                  """
                  import socket,sys
                  s=socket.socket(socket.AF_INET,socket.SOCK_DGRAM)
                  s.setsockopt(socket.SOL_SOCKET,socket.SO_REUSEPORT,1)
                  s.bind(('0.0.0.0',7001))
                  print('bound',flush=True)
                  sys.stdin.read()
                  """)
              .start();
      try {
        assertEquals("bound", otherProcess.inputReader().readLine());
        Endpoint sharedAddress = XdpLab.endpoint(hosts.left().ipv4(), 7001);
        PortException error =
            XdpLab.inNamespace(
                hosts.left(),
                () ->
                    assertThrows(
                        PortException.class,
                        () ->
                            engine.open(
                                PortOptions.bind(sharedAddress).withReusePort(), (_, _) -> {})));
        assertMessageContains(error, "another program's socket", "ss -uanpe");
      } finally {
        otherProcess.destroy();
      }
    }
  }
}
