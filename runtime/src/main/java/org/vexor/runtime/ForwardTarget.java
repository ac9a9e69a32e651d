package org.vexor.runtime;

import java.lang.foreign.MemorySegment;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.vexor.packet.DropReason;
import org.vexor.packet.Endpoint;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PortOptions;
import org.vexor.packet.PortSetting;
import org.vexor.packet.SendOnly;

/// One `--forward` destination. Each has its own port, so that the kernel's errors are attributed
/// to it. [#send] and [#flush] belong to the engine's thread; the rest is thread-safe.
final class ForwardTarget {
  /// The multicast TTL, as in Agave. The default of 1 does not cross a router (RFC 1112 §6.1).
  private static final int MULTICAST_HOPS = 64;

  private static final int RESOLVE_SECONDS = 60;
  private static final int RESOLVE_RETRY_SECONDS = 5;

  private final String name;
  private final NodeEnvironment environment;
  private final PacketPort port;
  private final AtomicLong notQueued = new AtomicLong();
  private final RecentDrops drops = new RecentDrops(this::unsent, this::sent);
  private final RecentDrops unreachable;
  private final AtomicBoolean isResolving = new AtomicBoolean();
  private volatile @Nullable Endpoint address;
  private volatile Optional<String> resolveFailure = Optional.empty();
  private int secondsSinceResolve;

  /// Opens the port in the address family of `address`; IPv4 if the name does not resolve yet.
  ///
  /// @param name `HOST:PORT`
  ForwardTarget(NodeContext node, PacketEngine engine, String name, Optional<Endpoint> address) {
    this.name = name;
    this.address = address.orElse(null);
    environment = node.environment();
    Endpoint any = address.orElse(Endpoint.loopback(0)).anyLocal();
    port =
        node.openDynamicPort(
            "forward",
            any,
            number ->
                engine.open(
                    PortOptions.bind(any.withPort(number)).withSenders(node.config.tvuSenders),
                    SendOnly.HANDLER));
    boolean _ = port.set(PortSetting.MULTICAST_HOPS, MULTICAST_HOPS);
    unreachable =
        new RecentDrops(() -> port.counters().dropped(DropReason.SEND_UNREACHABLE), this::sent);
  }

  void send(MemorySegment shred, int length) {
    Endpoint to = address;
    if (to != null && port.send(shred, 0, length, to)) {
      return;
    }
    flush(); // makes room in the send queue
    if (to == null || !port.send(shred, 0, length, to)) {
      notQueued.incrementAndGet();
    }
  }

  void flush() {
    int _ = port.flush();
  }

  /// Shreds that the kernel or the NIC accepted.
  long sent() {
    return port.counters().sent();
  }

  long unsent() {
    return notQueued.get() + port.counters().sendFailures();
  }

  /// Samples the drops, and resolves the name again when that is due. Called by one thread.
  void everySecond() {
    drops.sample();
    unreachable.sample();
    boolean isFailing = address == null || resolveFailure.isPresent() || drops.percent() > 0;
    if (++secondsSinceResolve >= (isFailing ? RESOLVE_RETRY_SECONDS : RESOLVE_SECONDS)
        && isResolving.compareAndSet(false, true)) {
      secondsSinceResolve = 0;
      environment.background(this::resolve);
    }
  }

  /// Keeps the last address if the name does not resolve.
  private void resolve() {
    try {
      boolean ipv4 = port.localEndpoint().isIpv4();
      Optional<Endpoint> found = environment.resolve(name);
      Optional<Endpoint> usable = found.filter(each -> each.isIpv4() == ipv4);
      usable.ifPresent(each -> address = each);
      resolveFailure =
          usable.isPresent()
              ? Optional.empty()
              : Optional.of(
                  found.isEmpty()
                      ? "the name does not resolve"
                      : "the name changed its address family, which needs a restart");
    } finally {
      isResolving.set(false);
    }
  }

  /// Why shreds do not reach this destination, or might not.
  Optional<String> problem() {
    if (address == null || resolveFailure.isPresent()) {
      return Optional.of(name + ": " + resolveFailure.orElse("the name does not resolve"));
    }
    long percent = drops.percent();
    String cause =
        unreachable.percent() > 0
            ? "no route to the destination"
            : "refused by the kernel, or the send queue is full";
    return percent == 0
        ? Optional.empty()
        : Optional.of("%s: dropping %d %% of packets (%s)".formatted(name, percent, cause));
  }

  @Override
  public String toString() {
    Endpoint now = address;
    return now == null || now.toString().equals(name) ? name : name + " (" + now + ")";
  }
}
