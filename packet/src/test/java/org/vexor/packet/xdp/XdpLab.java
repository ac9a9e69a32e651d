package org.vexor.packet.xdp;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.vexor.packet.Datagram;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PortOptions;
import org.vexor.packet.TrafficCounters;
import org.vexor.packet.batch.BatchEngine;
import org.vexor.packet.socket.SocketEngine;
import org.vexor.packet.xdp.device.DeviceMode;
import org.vexor.testkit.net.NetworkNamespace;
import org.vexor.testkit.net.VirtualHosts;

/// A test fixture of two virtual hosts (network namespaces) that are joined by a veth pair, named
/// `v0` at both ends. The left host runs an AF_XDP engine. The right host, the peer, runs a kernel
/// socket engine, so its kernel validates the headers that the AF_XDP engine writes.
///
/// The ports that this fixture opens record the text of the datagrams that they receive.
final class XdpLab implements AutoCloseable {
  private static final long TIMEOUT_NS = 10_000_000_000L;
  static final EngineOptions ENGINE_OPTIONS = EngineOptions.DEFAULT.withFrames(256, 64);

  private final VirtualHosts hosts;
  private final List<PacketEngine> engines = new ArrayList<>();
  private final List<String> received = new ArrayList<>();
  private final SocketEngine socketEngine;
  private final XdpEngine xdp;
  private final SocketEngine peer;

  XdpLab(DeviceMode mode) {
    this(VirtualHosts.Options.standard(), options -> options.withMode(mode), ENGINE_OPTIONS);
  }

  /// Creates the fixture, and runs `setup` on the left host before the AF_XDP engine is opened.
  XdpLab(DeviceMode mode, Consumer<VirtualHosts.Host> setup) {
    this(VirtualHosts.Options.standard(), options -> options.withMode(mode), ENGINE_OPTIONS, setup);
  }

  XdpLab(
      VirtualHosts.Options linkOptions,
      UnaryOperator<XdpOptions> options,
      EngineOptions engineOptions) {
    this(linkOptions, options, engineOptions, _ -> {});
  }

  private XdpLab(
      VirtualHosts.Options linkOptions,
      UnaryOperator<XdpOptions> options,
      EngineOptions engineOptions,
      Consumer<VirtualHosts.Host> setup) {
    hosts = VirtualHosts.create("packet-xdp", linkOptions);
    try {
      setup.accept(hosts.left());
      socketEngine = inNamespace(hosts.left(), () -> new BatchEngine(engineOptions));
      xdp =
          inNamespace(
              hosts.left(),
              () -> XdpEngine.open(options.apply(smallRingOptions()), socketEngine, engineOptions));
      engines.add(xdp);
      peer = inNamespace(hosts.right(), () -> new BatchEngine(engineOptions));
      engines.add(peer);
    } catch (RuntimeException e) {
      hosts.close();
      throw e;
    }
  }

  /// Returns options for the interface `v0` with small rings.
  static XdpOptions smallRingOptions() {
    return XdpOptions.on("v0").withRings(128, 128, 64);
  }

  VirtualHosts hosts() {
    return hosts;
  }

  XdpEngine xdp() {
    return xdp;
  }

  /// Returns the socket engine underneath the AF_XDP engine.
  SocketEngine socketEngine() {
    return socketEngine;
  }

  SocketEngine peer() {
    return peer;
  }

  /// Runs an action in a host's network namespace.
  static <T> T inNamespace(VirtualHosts.Host host, Supplier<T> action) {
    try (var _ = NetworkNamespace.enter(host.path())) {
      return action.get();
    }
  }

  /// Adds an engine that [#await] polls and [#close] closes.
  <T extends PacketEngine> T register(T engine) {
    engines.add(engine);
    return engine;
  }

  /// Opens a port of the AF_XDP engine.
  PacketPort openXdpPort(String address, int port) {
    return inNamespace(hosts.left(), () -> open(xdp, address, port));
  }

  /// Opens a port of the peer.
  PacketPort openPeerPort(String address, int port) {
    return inNamespace(hosts.right(), () -> open(peer, address, port));
  }

  /// Opens a port of any engine, in the network namespace of the calling thread.
  PacketPort open(PacketEngine engine, String address, int port) {
    Endpoint bind = endpoint(address, port);
    return engine.open(PortOptions.bind(bind), this::collect);
  }

  static Endpoint endpoint(String address, int port) {
    return Endpoint.parse((address.contains(":") ? "[" + address + "]" : address) + ":" + port);
  }

  private void collect(PacketPort port, Datagram datagram) {
    received.add(text(datagram));
  }

  static String text(Datagram datagram) {
    return new String(
        datagram
            .segment()
            .asSlice(datagram.offset(), datagram.length())
            .toArray(ValueLayout.JAVA_BYTE),
        java.nio.charset.StandardCharsets.US_ASCII);
  }

  /// Opens an SO_REUSEPORT port on an AF_XDP engine.
  PacketPort openSharedXdpPort(XdpEngine engine, String address, int port) {
    return inNamespace(
        hosts.left(),
        () ->
            engine.open(PortOptions.bind(endpoint(address, port)).withReusePort(), this::collect));
  }

  /// Returns the endpoint with the given IP address and the port number of `port`.
  Endpoint endpointOf(String address, PacketPort port) {
    return endpoint(address, port.localEndpoint().port());
  }

  /// Sends datagrams until the kernel has resolved the neighbor's MAC address, so that later ones
  /// leave through AF_XDP.
  void warmUp(PacketPort xdpPort, Endpoint to) {
    await(
        () -> {
          send(xdpPort, "warm-up", to);
          int _ = xdpPort.flush();
          return xdpPort.counters().sent() > socketCounters(xdpPort).sent();
        },
        "a datagram is sent through AF_XDP");
    await(
        () -> xdpPort.queued() == 0 && received.contains("warm-up"),
        "the send queue is empty and a warm-up datagram is received");
  }

  /// Returns the counters of an AF_XDP port's kernel socket. The port's own counters include these
  /// counts.
  static TrafficCounters socketCounters(PacketPort port) {
    return ((XdpPort) port).socket().counters();
  }

  /// Returns the received texts, in order.
  List<String> received() {
    return received;
  }

  static void send(PacketPort from, String text, Endpoint to) {
    byte[] bytes = text.getBytes(java.nio.charset.StandardCharsets.US_ASCII);
    if (!from.send(MemorySegment.ofArray(bytes), 0, bytes.length, to)) {
      throw new AssertionError("no send buffer for " + text);
    }
  }

  /// Sends a text and polls the engines until it is received. Use a new text each time: if the same
  /// text was received earlier, this returns without waiting.
  void exchange(PacketPort from, String text, Endpoint to) {
    send(from, text, to);
    await(() -> received.contains(text), text);
  }

  /// Polls all engines until the condition holds.
  ///
  /// @param description the expected condition, for the failure message after a timeout
  void await(BooleanSupplier condition, String description) {
    long start = System.nanoTime();
    while (!condition.getAsBoolean()) {
      int work = 0;
      for (PacketEngine engine : engines) {
        work += engine.doWork();
      }
      if (work == 0) {
        Thread.onSpinWait();
      }
      if (System.nanoTime() - start > TIMEOUT_NS) {
        throw new AssertionError(
            "timed out: "
                + description
                + "; "
                + xdp.report().toText()
                + "; drops "
                + xdp.counters().drops()
                + ", peer "
                + peer.counters().drops());
      }
    }
  }

  @Override
  public void close() {
    engines.forEach(PacketEngine::close);
    hosts.close();
  }
}
