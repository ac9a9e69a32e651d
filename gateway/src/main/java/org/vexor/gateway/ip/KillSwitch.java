package org.vexor.gateway.ip;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.vexor.gateway.host.HostState;
import org.vexor.gateway.host.Nft;
import org.vexor.gateway.host.NftTable;
import org.vexor.linux.socket.NamespaceLock;

/// Blocks the traffic that would bypass a full tunnel, with an nftables table that outlives the
/// process unless it stops in order. The next start replaces the table atomically. Of several full
/// tunnels in a network namespace, one maintains it.
///
/// An IP tunnel learns from its proxy whether it is full, and calls [#blockUntilDecided] first.
public final class KillSwitch implements AutoCloseable {
  public static final String TABLE = "inet vexor_kill_switch";

  /// Opens the direct path after a crash.
  public static final String CLEANUP_COMMAND = "nft delete table " + TABLE;

  /// The warning of a split tunnel if [#isAbandoned].
  public static final String ABANDONED =
      "a full tunnel has crashed, so traffic outside this tunnel is blocked; to allow it, run: sudo "
          + CLEANUP_COMMAND;

  /// A copy that ends with the process, and that a firewall reload cannot delete.
  private static final String OWNED_TABLE = TABLE + "_owned";

  private static final Duration TAKEOVER_INTERVAL = Duration.ofSeconds(1);
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(5);

  private final BypassResolver resolver;
  private final KillSwitchRules rules;
  private volatile boolean isFull;
  private volatile Optional<String> refusal = Optional.empty();
  private volatile boolean isProxyInLaterVpn;

  // Confined to the thread of the `HostState` while that runs.
  private final List<NftTable> tables = new ArrayList<>();
  private Optional<NftTable> provisional = Optional.empty();
  private Optional<NamespaceLock> lock = Optional.empty();
  private List<String> outbound = List.of();
  private boolean isInherited;
  private boolean hasBeenOutsideVpn;

  private boolean hasStarted;
  private boolean hasStopped;

  public KillSwitch(BypassResolver resolver, KillSwitchRules rules) {
    this.resolver = resolver;
    this.rules = rules;
  }

  /// Whether a crashed tunnel has left its table, and no running one has taken it over.
  public static boolean isAbandoned() {
    return Nft.listRules("table " + TABLE).succeeded()
        && !Nft.listRules("table " + OWNED_TABLE).succeeded();
  }

  /// Declares that the tunnel is full, so that the next check installs the rules. Thread-safe.
  ///
  /// @return false if the tunnel must not start; see [#throwIfRefused]
  public boolean confirm() {
    if (!isFull && refusal.isEmpty()) {
      refusal = rules.problem(resolver.lastAddresses());
      isFull = refusal.isEmpty();
    }
    return isFull;
  }

  /// Whether [#confirm] has succeeded. Thread-safe.
  boolean isFull() {
    return isFull;
  }

  /// Blocks until [#confirm] or [#lift], with a table that ends with the process.
  ///
  /// @param table its name, with its family
  /// @return the reason if the host cannot
  Optional<String> blockUntilDecided(HostState host, String table) {
    try {
      return switch (NftTable.openOwned(host, table, currentRules())) {
        case NftTable.Attempt.Refused(String reason) -> Optional.of(reason);
        case NftTable.Attempt.Done(NftTable opened) -> {
          provisional = Optional.of(opened);
          outbound = OpenSockets.outboundMatches();
          yield Optional.empty();
        }
      };
    } catch (IllegalStateException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  /// Declares that the tunnel is split, unless it has been full. Call it on the thread of `host`.
  ///
  /// @return whether the host now stays blocked only by the table of a crashed tunnel
  boolean lift(HostState host) {
    return !isFull && removeProvisional(host) && isAbandoned();
  }

  private boolean removeProvisional(HostState host) {
    boolean wasPresent = provisional.isPresent();
    provisional.ifPresent(host::remove);
    provisional = Optional.empty();
    return wasPresent;
  }

  /// Throws an [IllegalStateException] if [#confirm] has failed. Thread-safe.
  public void throwIfRefused() {
    refusal.ifPresent(KillSwitch::fail);
  }

  private static void fail(String problem) {
    throw new IllegalStateException(problem);
  }

  /// Adapts the rules to the host's routes at once. Call it before `host` starts.
  ///
  /// @throws IllegalStateException if `nft` fails
  public void refresh(HostState host) {
    boolean _ = update(host);
  }

  /// Has `host` keep the rules of a full tunnel, and check that the host can work with them.
  ///
  /// @throws IllegalStateException if `nft` fails
  public void keep(HostState host) {
    boolean _ = update(host);
    host.keep("the kill switch", HostState.ON_CHANGE, () -> update(host));
    host.keep(
        "the takeover of the kill switch",
        TAKEOVER_INTERVAL,
        () -> isFull && tables.isEmpty() && update(host));
    host.keep("the routes and name servers", POLL_INTERVAL, this::requireNoProblem);
  }

  /// What to do if the proxy does not respond, while the route to it takes a VPN that started
  /// later. If that VPN has connected through this tunnel, it carries its own connection.
  /// Thread-safe.
  public Optional<String> outageAction() {
    return Optional.of(
            "another VPN carries the connection to the proxy; stop it, or start it before this tunnel")
        .filter(_ -> isProxyInLaterVpn);
  }

  private boolean requireNoProblem() {
    rules.problem(resolver.lastAddresses()).filter(_ -> isFull).ifPresent(KillSwitch::fail);
    return false;
  }

  private boolean update(HostState host) {
    if (!isFull) {
      provisional.ifPresent(table -> table.update(currentRules()));
      return false;
    }
    if (tryLock()) {
      maintainTables(host);
    }
    boolean _ = removeProvisional(host);
    return false;
  }

  private void maintainTables(HostState host) {
    boolean takesVpn = resolver.lastAddresses().stream().anyMatch(KillSwitchRules::takesVpn);
    hasBeenOutsideVpn |= !takesVpn;
    isProxyInLaterVpn = takesVpn && hasBeenOutsideVpn;
    if (tables.isEmpty()) {
      isInherited = Nft.listRules("table " + TABLE).succeeded();
      // The crashed tunnel's table may be the only source of the proxy's addresses.
      if (isInherited && resolver.lastAddresses().isEmpty()) {
        return;
      }
      tables.add(NftTable.openPersistent(host, TABLE, currentRules()));
      outbound = OpenSockets.outboundMatches(); // complete, now that no more can open
      if (NftTable.openOwned(host, OWNED_TABLE, currentRules())
          instanceof NftTable.Attempt.Done(NftTable owned)) {
        tables.add(owned);
      }
    }
    List<String> current = currentRules();
    tables.forEach(table -> table.update(current));
  }

  private List<String> currentRules() {
    return rules.current(resolver, outbound, isFull);
  }

  private boolean tryLock() {
    lock = lock.or(() -> NamespaceLock.tryAcquire("vexor-kill-switch"));
    return lock.isPresent();
  }

  /// Ends the start-up. A failure from here on leaves the direct path closed.
  public void started() {
    hasStarted = true;
  }

  /// Records an orderly stop.
  public void stopped() {
    hasStopped = true;
  }

  /// Opens the direct path after an orderly stop, or after a failed start that found it open. Call
  /// it after the `HostState` has closed.
  @Override
  public void close() {
    try {
      boolean isOwn = !tables.isEmpty();
      if (isOwn ? hasStopped || !(hasStarted || isInherited) : hasStopped && isLeftOver()) {
        boolean _ = NftTable.deleteStale(TABLE);
      }
    } finally {
      lock.ifPresent(NamespaceLock::close);
    }
  }

  private boolean isLeftOver() {
    return tryLock() && Nft.listRules("table " + TABLE).succeeded();
  }
}
