package org.vexor.gateway.ip;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.vexor.gateway.nft.CommandResult;
import org.vexor.gateway.nft.NftTable;
import org.vexor.linux.KernelException;
import org.vexor.linux.socket.NamespaceLock;
import org.vexor.masque.proxy.policy.Network;
import org.vexor.packet.Endpoint;

/// Masquerades the traffic of a tunnel interface. The NAT rules disappear with this process
/// ([NftTable]); the last proxy in the network namespace restores forwarding ([HostForwarding]).
/// Thread-safe.
final class HostNat implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(HostNat.class.getName());
  private static final String TABLE_PREFIX = "inet vexor_nat_";
  private static final String RULES_LOST =
      "the NAT rules were removed, so the pool is neither masqueraded nor protected; restart the proxy";
  private static final long REFRESH_SECONDS = 5;
  private static final long LOCK_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(30);
  private static final long LOCK_RETRY_NS = TimeUnit.MILLISECONDS.toNanos(20);

  private final NftTable table;
  private final List<Network> networks;
  private final HostForwarding forwarding = new HostForwarding();
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("host-nat").factory());

  private HostNat(NftTable table, List<Network> networks) {
    this.table = table;
    this.networks = networks;
  }

  static boolean isIpv4(Network network) {
    return Endpoint.isIpv4(network.high(), network.low());
  }

  /// The masquerading rules for a network, with `%1$s` for the table's name.
  static List<String> rules(Network network) {
    return List.of(
        "add chain %1$s nat { type nat hook postrouting priority srcnat; }",
        "add rule %1$s nat "
            + (isIpv4(network) ? "ip" : "ip6")
            + " saddr "
            + network
            + " oifname != \"vexor-ip*\" masquerade");
  }

  /// @throws IOException if forwarding cannot be enabled
  /// @throws IllegalStateException if `nft` is missing or rejects the rules
  static HostNat start(String device, List<Network> networks) throws IOException {
    var rules = new ArrayList<String>();
    networks.forEach(each -> rules.addAll(rules(each)));
    rules.add("add chain %s inbound { type filter hook forward priority filter; }");
    rules.add("add rule %s inbound ct status dnat accept");
    rules.add(
        "add rule %s inbound oifname \""
            + device
            + "\" iifname != \"vexor-ip*\" ct state new,invalid counter drop");
    String name = TABLE_PREFIX + device;
    boolean _ = NftTable.deleteStale(name);
    HostNat nat =
        switch (NftTable.open(name, rules)) {
          case NftTable.Attempt.Done done -> new HostNat(done.table(), networks);
          case NftTable.Attempt.Refused refused ->
              throw new IllegalStateException("nftables: " + refused.reason());
        };
    try {
      nat.enable();
    } catch (IOException e) {
      nat.close();
      throw e;
    }
    var _ =
        nat.timer.scheduleWithFixedDelay(
            nat::refresh, REFRESH_SECONDS, REFRESH_SECONDS, TimeUnit.SECONDS);
    nat.table.onLoss(() -> LOG.log(System.Logger.Level.WARNING, RULES_LOST));
    return nat;
  }

  private void enable() throws IOException {
    try (var _ = lock()) {
      forwarding.enable(
          networks.stream().anyMatch(HostNat::isIpv4),
          !networks.stream().allMatch(HostNat::isIpv4));
    }
  }

  private void refresh() {
    try {
      enable();
    } catch (IOException | KernelException e) {
      LOG.log(
          System.Logger.Level.WARNING,
          "cannot maintain IP forwarding, which may no longer be limited to the pool: "
              + e.getMessage());
    }
  }

  private static NamespaceLock lock() throws IOException {
    long startNs = System.nanoTime();
    do {
      Optional<NamespaceLock> lock = NamespaceLock.tryAcquire("vexor-forwarding");
      if (lock.isPresent()) {
        return lock.get();
      }
      LockSupport.parkNanos(LOCK_RETRY_NS);
    } while (System.nanoTime() - startNs < LOCK_TIMEOUT_NS);
    throw new IOException(
        "timeout waiting for the lock @vexor-forwarding; `ss -xap` shows its owner");
  }

  /// Restores the forwarding settings unless a running proxy needs them.
  static void restore(HostForwarding forwarding) {
    try (var _ = lock()) {
      CommandResult tables = CommandResult.nft("list tables");
      if (tables.succeeded() && !tables.output().contains(TABLE_PREFIX)) {
        forwarding.restore();
      } else if (!tables.succeeded() && forwarding.hasChanges()) {
        // The guard may be missing too, so it is not safe to leave forwarding enabled.
        LOG.log(
            System.Logger.Level.WARNING,
            "cannot list nftables tables: {0}; restoring IP forwarding, which interrupts other proxies until nft works again",
            tables.reason());
        forwarding.restore();
      }
    } catch (IOException e) {
      LOG.log(System.Logger.Level.WARNING, "cannot restore IP forwarding: " + e.getMessage());
    }
  }

  @Override
  public synchronized void close() {
    if (!timer.isShutdown()) {
      timer.close();
      table.close();
      restore(forwarding);
    }
  }
}
