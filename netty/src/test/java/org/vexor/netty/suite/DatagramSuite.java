package org.vexor.netty.suite;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.bootstrap.Bootstrap;
import io.netty.testsuite.transport.TestsuitePermutation.BootstrapComboFactory;
import io.netty.testsuite.transport.TestsuitePermutation.BootstrapFactory;
import io.netty.testsuite.transport.socket.DatagramConnectNotExistsTest;
import io.netty.testsuite.transport.socket.DatagramConnectedWriteExceptionTest;
import io.netty.testsuite.transport.socket.DatagramMulticastIPv6Test;
import io.netty.testsuite.transport.socket.DatagramMulticastTest;
import io.netty.testsuite.transport.socket.DatagramUnicastIPv6MappedTest;
import io.netty.testsuite.transport.socket.DatagramUnicastIPv6Test;
import io.netty.testsuite.transport.socket.DatagramUnicastInetTest;
import java.net.SocketAddress;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.extension.ExtendWith;
import org.vexor.netty.LeakCheck;
import org.vexor.packet.EngineOptions;

/// Runs all datagram tests of Netty's test suite against one packet engine, which a subclass
/// supplies.
@ExtendWith(LeakCheck.Extension.class)
abstract class DatagramSuite {
  static final EngineOptions OPTIONS = EngineOptions.DEFAULT.withFrames(256, 64);

  private static final String LINK_LOCAL_SKIP_REASON =
      "it binds an interface's first address, which is link-local; Endpoint carries no scope";

  static final String WILDCARD_SKIP_REASON =
      "it wants 0.0.0.0 as the recipient; a channel here names the address that was asked";

  private Loops servers;
  private Loops clients;

  /// Creates the servers' event loops.
  abstract Loops servers();

  /// Returns the clients' event loops. By default, clients share the servers' loops.
  Loops clients(Loops serverLoops) {
    return serverLoops;
  }

  /// Maps an address chosen by a test to one that the client's host can bind.
  SocketAddress toClientAddress(SocketAddress requested) {
    return requested;
  }

  /// Returns the tests to skip on this engine. Each key is `Class` or `Class.method`, and its value
  /// is the reason.
  Map<String, String> skippedTests() {
    return Map.of(
        "MulticastIpv6",
        LINK_LOCAL_SKIP_REASON,
        "UnicastWildcard.testSimpleSendWithConnect",
        WILDCARD_SKIP_REASON);
  }

  @BeforeEach
  void openLoops(TestInfo test) {
    String type = test.getTestClass().orElseThrow().getSimpleName();
    String name = type + "." + test.getTestMethod().orElseThrow().getName();
    Map<String, String> reasons = skippedTests();
    String reason = reasons.getOrDefault(type, reasons.get(name));
    assumeTrue(reason == null, () -> name + " cannot apply: " + reason);
    servers = servers();
    clients = clients(servers);
  }

  @AfterEach
  void closeLoops() {
    if (servers != null) {
      servers.close();
    }
    if (clients != null && clients != servers) {
      clients.close();
    }
  }

  /// Returns a server bootstrap for a subclass's own tests.
  Bootstrap serverBootstrap() {
    return servers.bootstrap();
  }

  private List<BootstrapFactory<Bootstrap>> clientFactories() {
    return List.of(clients::bootstrap);
  }

  private List<BootstrapComboFactory<Bootstrap, Bootstrap>> serverAndClientFactories() {
    return List.of(
        new BootstrapComboFactory<>() {
          @Override
          public Bootstrap newServerInstance() {
            return servers.bootstrap();
          }

          @Override
          public Bootstrap newClientInstance() {
            return clients.bootstrap();
          }
        });
  }

  @Nested
  class Unicast extends DatagramUnicastInetTest {
    @Override
    protected List<BootstrapComboFactory<Bootstrap, Bootstrap>> newFactories() {
      return serverAndClientFactories();
    }

    @Override
    protected SocketAddress newSocketAddress() {
      return toClientAddress(super.newSocketAddress());
    }
  }

  @Nested
  class UnicastIpv6 extends DatagramUnicastIPv6Test {
    @Override
    protected List<BootstrapComboFactory<Bootstrap, Bootstrap>> newFactories() {
      return serverAndClientFactories();
    }

    @Override
    protected SocketAddress newSocketAddress() {
      return toClientAddress(super.newSocketAddress());
    }
  }

  @Nested
  class UnicastWildcard extends DatagramUnicastIPv6MappedTest {
    @Override
    protected List<BootstrapComboFactory<Bootstrap, Bootstrap>> newFactories() {
      return serverAndClientFactories();
    }
  }

  @Nested
  class Multicast extends DatagramMulticastTest {
    @Override
    protected List<BootstrapComboFactory<Bootstrap, Bootstrap>> newFactories() {
      return serverAndClientFactories();
    }
  }

  @Nested
  class MulticastIpv6 extends DatagramMulticastIPv6Test {
    @Override
    protected List<BootstrapComboFactory<Bootstrap, Bootstrap>> newFactories() {
      return serverAndClientFactories();
    }
  }

  @Nested
  class ConnectNotExists extends DatagramConnectNotExistsTest {
    @Override
    protected List<BootstrapFactory<Bootstrap>> newFactories() {
      return clientFactories();
    }
  }

  @Nested
  class ConnectedWriteException extends DatagramConnectedWriteExceptionTest {
    @Override
    protected List<BootstrapFactory<Bootstrap>> newFactories() {
      return clientFactories();
    }
  }
}
