package org.vexor.node.cli.tunnel;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.vexor.node.cli.tunnel.NetworkLab.PORT;
import static org.vexor.node.cli.tunnel.NetworkLab.SERVER;
import static org.vexor.node.cli.tunnel.NetworkLab.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.testkit.net.VirtualHosts.Host;

/// The set-up and the assertions of the tests of full tunnels.
abstract class FullTunnelLab {
  static final String PROXY = "198.51.100.2";
  static final String LAPTOP = "192.0.2.2";
  static final String LAN_DNS = "192.0.2.53";

  @TempDir Path directory;
  NetworkLab lab;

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

  final void useNameServer(String address) throws IOException {
    Files.writeString(directory.resolve("etc/resolv.conf"), "nameserver " + address + "\n");
  }

  final void assertBlocked(Host host, String address, int port) {
    String seen = lab.sourceSeenOverTcp(host, address, port);
    assertTrue(seen.contains("Exception"), address + " saw " + seen);
  }

  final void awaitTunneled() {
    await("the tunnel", () -> lab.sourceSeenOverTcp(lab.laptop, SERVER, PORT).equals(PROXY));
  }
}
