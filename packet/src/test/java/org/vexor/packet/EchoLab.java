package org.vexor.packet;

import java.lang.foreign.MemorySegment;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.vexor.packet.batch.BatchEngine;
import org.vexor.testkit.Await;
import org.vexor.testkit.net.NetworkNamespace;
import org.vexor.testkit.net.VirtualHosts;

/// A test fixture of two virtual hosts (network namespaces), called left and right. The left host
/// runs the engine under test with an echo port, and the right host runs clients on kernel sockets.
/// The client sockets are connected, so they accept a reply only from the address that they sent
/// to.
public final class EchoLab implements AutoCloseable {
  public static final int PORT = 9004;
  private static final int PAYLOAD_BYTES = 200;

  private final VirtualHosts hosts;
  private final PacketEngine testedEngine;
  private final PacketEngine clientEngine;

  /// Opens the engines of both hosts. The engines and the hosts are closed with this fixture.
  ///
  /// @param engineUnderTest opens the engine under test; it is called in the left host's namespace
  public EchoLab(VirtualHosts hosts, Supplier<PacketEngine> engineUnderTest) {
    this.hosts = hosts;
    testedEngine = inNamespace(hosts.left(), engineUnderTest);
    clientEngine =
        inNamespace(
            hosts.right(), () -> new BatchEngine(EngineOptions.DEFAULT.withFrames(2048, 1024)));
  }

  /// Runs an action in a host's network namespace.
  public static <T> T inNamespace(VirtualHosts.Host host, Supplier<T> action) {
    try (var _ = NetworkNamespace.enter(host.path())) {
      return action.get();
    }
  }

  /// Returns the engine under test.
  public PacketEngine testedEngine() {
    return testedEngine;
  }

  /// Opens a port on the left host that echoes every datagram. Its port number is [#PORT].
  ///
  /// @param address the address to bind, such as `0.0.0.0`
  public PacketPort openEcho(String address) {
    return open(
        address,
        (port, datagram) -> {
          if (!port.send(
              datagram.segment(), datagram.offset(), datagram.length(), datagram.source())) {
            throw new AssertionError("no send buffer for the response");
          }
        });
  }

  /// Opens [#PORT] on the left host, bound to the given IP address.
  public PacketPort open(String address, DatagramHandler handler) {
    return inNamespace(
        hosts.left(), () -> testedEngine.open(PortOptions.bind(endpoint(address)), handler));
  }

  /// Returns the endpoint with the given IP address and [#PORT].
  public static Endpoint endpoint(String address) {
    return Endpoint.parse((address.contains(":") ? "[" + address + "]:" : address + ":") + PORT);
  }

  /// Opens a port on the right host that is connected to [#PORT] of `server`.
  ///
  /// @param from the address to bind: an address of the right host, or the wildcard
  public PacketPort client(String from, String server) {
    Endpoint bind = endpoint(from).withPort(0);
    return inNamespace(
        hosts.right(),
        () -> {
          PacketPort port = clientEngine.open(PortOptions.bind(bind), (_, _) -> {});
          if (!port.connect(endpoint(server))) {
            throw new AssertionError("the client port could not connect");
          }
          return port;
        });
  }

  /// Sends requests until one is answered, so that links are up and neighbors are resolved. No
  /// request is in flight afterwards.
  public void warmUp(String server) {
    PacketPort client = client("0.0.0.0", server);
    long initialCount = client.counters().received();
    long[] lastSentNs = {0};
    drive(
        () -> {
          if (System.nanoTime() - lastSentNs[0] > 100_000_000) {
            lastSentNs[0] = System.nanoTime();
            send(client, server);
          }
          return client.counters().received() > initialCount;
        },
        "the first reply from " + server);
    int _ = client.flush();
    // The links preserve order, so this request arrives after the remaining ones.
    roundTrip(client("0.0.0.0", server), server, 1);
  }

  /// Sends `count` requests and waits for as many replies.
  public void roundTrip(PacketPort client, String server, int count) {
    long expectedCount = client.counters().received() + count;
    for (int i = 0; i < count; i++) {
      send(client, server);
    }
    drive(
        () -> client.counters().received() >= expectedCount,
        "%d replies from %s".formatted(count, server));
  }

  /// Queues one request to the echo port of `server`.
  public static void send(PacketPort client, String server) {
    if (!client.send(
        MemorySegment.ofArray(new byte[PAYLOAD_BYTES]), 0, PAYLOAD_BYTES, endpoint(server))) {
      throw new AssertionError("no send buffer for the request");
    }
  }

  /// Polls both engines, from the left host's namespace, until the condition holds.
  ///
  /// @param description describes the condition, for the failure message after a timeout
  public void drive(BooleanSupplier condition, String description) {
    try (var _ = NetworkNamespace.enter(hosts.left().path())) {
      driveInCurrentNamespace(condition, description);
    }
  }

  private void driveInCurrentNamespace(BooleanSupplier condition, String description) {
    Await.drive(
        () ->
            "%s; %s; received %d, drops %s; clients received %d, drops %s"
                .formatted(
                    description,
                    testedEngine.report().toText(),
                    testedEngine.counters().received(),
                    testedEngine.counters().drops(),
                    clientEngine.counters().received(),
                    clientEngine.counters().drops()),
        condition::getAsBoolean,
        () -> {
          int _ = testedEngine.doWork() + clientEngine.doWork();
        });
  }

  @Override
  public void close() {
    testedEngine.close();
    clientEngine.close();
    hosts.close();
  }
}
