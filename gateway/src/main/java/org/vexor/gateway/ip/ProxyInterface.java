package org.vexor.gateway.ip;

import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.vexor.gateway.host.HostState;
import org.vexor.linux.KernelException;
import org.vexor.linux.netlink.InterfaceSetup;
import org.vexor.linux.netlink.IpPrefix;
import org.vexor.linux.netlink.NetworkReader;
import org.vexor.linux.netlink.OwnAddress;
import org.vexor.linux.tun.TunDevice;
import org.vexor.masque.ip.port.IpPort;
import org.vexor.masque.ip.port.TunPort;
import org.vexor.masque.ip.proxy.IpPool;
import org.vexor.masque.proxy.policy.Network;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineThread;
import org.vexor.runtime.health.Problem;

/// The proxy's TUN interface, with the first address of each pool, and optionally NAT. Thread-safe.
public final class ProxyInterface implements IpPort {
  private static final System.Logger LOG = System.getLogger(ProxyInterface.class.getName());

  /// A packet that does not fit a client's tunnel is answered with an ICMP error.
  private static final int MTU = 1_500;

  private final Deque<Runnable> resources = new ArrayDeque<>();
  private final TunPort port;
  private final InterfaceSetup setup;
  private final HostState host;
  private final List<IpPrefix> addresses;

  /// @throws KernelException if the kernel refuses
  /// @throws IllegalArgumentException if the host already uses an address of the pool
  /// @throws IOException if forwarding cannot be enabled
  /// @throws IllegalStateException if `nft` is missing or rejects the rules
  public ProxyInterface(IpPool pool, boolean nat) throws IOException {
    requireUnused(pool.networks());
    // With the pool's prefix length, so that the kernel routes the whole pool here.
    addresses =
        IntStream.range(0, pool.proxyAddresses().size())
            .mapToObj(
                i ->
                    new IpPrefix(
                        pool.proxyAddresses().get(i).high(),
                        pool.proxyAddresses().get(i).low(),
                        pool.networks().get(i).prefixBits()))
            .toList();
    TunDevice device = TunDevice.createWithOffloads(IpGateway.PREFIX + "%d");
    port = new TunPort(device);
    resources.push(port::close);
    try {
      setup = InterfaceSetup.of(device.name());
      resources.push(setup::close);
      var forwarding = new HostForwarding();
      if (nat) {
        resources.push(() -> HostNat.restore(forwarding));
      }
      host = new HostState(warning -> LOG.log(System.Logger.Level.WARNING, warning));
      resources.push(host::close);
      configure();
      host.keep("the interface of IP tunnels", HostState.ON_CHANGE, this::restore);
      if (nat) {
        HostNat.start(host, forwarding, device.name(), pool.networks());
      }
      host.start();
    } catch (IOException | RuntimeException e) {
      close();
      throw e;
    }
  }

  /// The pool's route would otherwise cut the host off from a part of its own network.
  private static void requireUnused(List<Network> pool) {
    for (OwnAddress own : NetworkReader.readOnce().addresses()) {
      for (Network network : pool) {
        if (network.contains(own.high(), own.low())) {
          throw new IllegalArgumentException(
              "%s contains this host's address %s; choose an unused network"
                  .formatted(network, Endpoint.address(own.high(), own.low()).getHostAddress()));
        }
      }
    }
  }

  private void configure() {
    setup.up(MTU);
    addresses.forEach(each -> setup.addAddress(each.high(), each.low(), each.bits()));
  }

  private boolean restore() {
    InterfaceSetup.State state = setup.read(0);
    boolean isDamaged = !state.isUp() || !state.addresses().containsAll(addresses);
    if (isDamaged) {
      configure();
    }
    return isDamaged;
  }

  /// Why the interface, its NAT or forwarding is not as it should be; empty if it is.
  public Optional<Problem> problem() {
    return host.problem();
  }

  @Override
  public void start(Receiver receiver, Optional<EngineThread> engineThread) {
    port.start(receiver, engineThread);
  }

  @Override
  public void send(ByteBuf packet) {
    port.send(packet);
  }

  @Override
  public void write(ByteBuf packet) {
    port.write(packet);
  }

  @Override
  public void flush() {
    port.flush();
  }

  @Override
  public synchronized void close() {
    while (!resources.isEmpty()) {
      resources.remove().run();
    }
  }
}
