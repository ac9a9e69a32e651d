package org.vexor.gateway.ip;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.vexor.gateway.host.CommandResult;
import org.vexor.gateway.host.HostState;
import org.vexor.gateway.host.Nft;
import org.vexor.gateway.host.NftTable;
import org.vexor.linux.socket.NamespaceLock;
import org.vexor.masque.proxy.policy.Network;
import org.vexor.packet.Endpoint;

/// Masquerades the traffic of a tunnel interface. The NAT rules disappear with this process
/// ([NftTable]); the last proxy in the network namespace restores forwarding ([HostForwarding]).
final class HostNat {
  private static final System.Logger LOG = System.getLogger(HostNat.class.getName());
  private static final String TABLE_PREFIX = "inet vexor_nat_";
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(5);
  private static final long LOCK_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(30);
  private static final long LOCK_RETRY_NS = TimeUnit.MILLISECONDS.toNanos(20);

  private HostNat() {}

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

  /// Sets up NAT and forwarding, and has `host` keep them. After closing `host`, call [#restore].
  ///
  /// @throws IOException if forwarding cannot be enabled
  /// @throws IllegalStateException if `nft` is missing or rejects the rules
  static void start(
      HostState host, HostForwarding forwarding, String device, List<Network> networks)
      throws IOException {
    var rules = new ArrayList<String>();
    networks.forEach(each -> rules.addAll(rules(each)));
    rules.add("add chain %s inbound { type filter hook forward priority filter; }");
    rules.add("add rule %s inbound ct status dnat accept");
    rules.add(
        "add rule %s inbound oifname \""
            + device
            + "\" iifname != \"vexor-ip*\" ct state new,invalid counter drop");
    if (NftTable.open(host, TABLE_PREFIX + device, rules)
        instanceof NftTable.Attempt.Refused(String reason)) {
      throw new IllegalStateException("nftables: " + reason);
    }
    HostState.Setting enabled =
        () -> {
          try (var _ = lock()) {
            return forwarding.enable(
                networks.stream().anyMatch(HostNat::isIpv4),
                !networks.stream().allMatch(HostNat::isIpv4));
          }
        };
    boolean _ = enabled.restore();
    host.keep("IP forwarding for the pool only", POLL_INTERVAL, enabled);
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
      CommandResult tables = Nft.run("list tables");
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
}
