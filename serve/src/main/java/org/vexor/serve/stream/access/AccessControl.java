package org.vexor.serve.stream.access;

import io.grpc.Status;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToIntFunction;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.vexor.base.MemoryBudget;
import org.vexor.base.Metrics;
import org.vexor.packet.Endpoint;
import org.vexor.runtime.health.Problem;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.status.Row;
import org.vexor.runtime.status.RowDetails;
import org.vexor.serve.http.Refusals;

/// Authenticates stream clients by token, and limits the number of their subscriptions, of their
/// filters, and of the accounts that the filters list. Thread-safe.
///
/// A subscription's *overlap* is the number of filters beyond the first that one transaction is
/// tested against. It is summed per [Permit#owner].
public final class AccessControl {
  /// The message for a subscription that [is evicted][Permit#isEvicted].
  public static final String EVICTED =
      "the node is at its limit of subscribers or accounts, and this client has the most; close unused subscriptions";

  private static final int MAX_OVERLAP = 256;

  /// An owner whose subscriptions and overlap together exceed this number has low priority.
  private static final int MAX_PRIORITY_LOAD = 8;

  /// An authenticated client. Clients with the same name count together against their limits.
  ///
  /// @param name the token's name in the token file; empty without authentication
  /// @param tokenDigest the SHA-256 digest of the token, in hex; empty without authentication
  public record Client(String name, String tokenDigest, StreamLimits limits) {}

  private final Tokens tokens;
  private final StreamLimits limits;
  private final Usage totalUsage = new Usage();
  private final Map<String, Usage> usageByTokenName = new TreeMap<>();
  private final AtomicLong authenticationFailures = new AtomicLong();
  private final AtomicLong limitRefusals = new AtomicLong();
  private final Refusals refusals = new Refusals();

  /// Creates an instance and reads the token file.
  ///
  /// @param tokenFile the token file; empty to disable authentication
  /// @param limits the limits of the whole node, which are also the defaults for each token
  public AccessControl(Optional<Path> tokenFile, StreamLimits limits) throws IOException {
    tokens = new Tokens(tokenFile, limits);
    this.limits = limits;
  }

  /// Reads the token file again. After a failure the previous tokens stay valid.
  public void reload() throws IOException {
    tokens.reload();
  }

  /// Returns the client with this token, or empty if authentication fails. If authentication is
  /// disabled, it always returns an anonymous client.
  public Optional<Client> authenticate(Optional<String> token) {
    Optional<Client> client = tokens.find(token);
    if (client.isEmpty()) {
      authenticationFailures.incrementAndGet();
    }
    return client;
  }

  /// Counts a new subscription against the limits, and returns its permit.
  ///
  /// @param protocol see [SubscriberInfo#protocol]
  /// @param address the client's address, if the transport has one
  /// @throws StatusRuntimeException with `RESOURCE_EXHAUSTED` if the subscriber limit of the node
  ///   or of the token is reached
  public synchronized Permit admit(
      Client client, String protocol, @Nullable SocketAddress address) {
    Usage usage = usageByTokenName.computeIfAbsent(client.name(), _ -> new Usage());
    var permit = new Permit(client, usage, protocol, address);
    if (!exceedsOwnLimit(client, usage.permits.size() + 1L, StreamLimits::subscribers)) {
      permit.makeRoom(totalUsage.permits.size() + 1L - limits.subscribers(), 1, _ -> 1);
    }
    checkLimit(
        "subscribers",
        totalUsage.permits.size() + 1L,
        usage.permits.size() + 1L,
        client,
        StreamLimits::subscribers,
        Status.RESOURCE_EXHAUSTED);
    totalUsage.permits.add(permit);
    usage.permits.add(permit);
    permit.updatePriority();
    return permit;
  }

  /// Whether `usage` exceeds a limit that the token sets below the node's.
  private boolean exceedsOwnLimit(Client client, long usage, ToIntFunction<StreamLimits> limit) {
    int ownLimit = limit.applyAsInt(client.limits());
    return usage > ownLimit && ownLimit < limit.applyAsInt(limits);
  }

  /// Throws an exception with `status` if the node's or the client's usage exceeds its limit.
  private void checkLimit(
      String resource,
      long nodeUsage,
      long clientUsage,
      Client client,
      ToIntFunction<StreamLimits> limit,
      Status status) {
    String limitDescription;
    if (nodeUsage > limit.applyAsInt(limits)) {
      limitDescription =
          "the node's limit is %d (--stream-max-%s)".formatted(limit.applyAsInt(limits), resource);
    } else if (clientUsage > limit.applyAsInt(client.limits())) {
      limitDescription = "this token's limit is " + limit.applyAsInt(client.limits());
    } else {
      return;
    }
    countRefusal();
    throw status
        .withDescription("too many " + resource + ": " + limitDescription)
        .asRuntimeException();
  }

  /// Throws if the filters of all subscriptions exceed their own budget by more than the memory of
  /// the accounts that are still allowed, and `permit` cannot make room.
  private void checkFilterMemory(Permit permit, int addedFilters, int addedAccounts, long reserve) {
    int maxFilters = Math.max(limits.filters(), MemoryBudget.STREAM_FILTERS.limit());
    long added = memory(addedFilters, addedAccounts);
    long excess =
        memory(totalUsage.filterCount - maxFilters, totalUsage.accountCount)
            + added
            - limits.accounts()
            - reserve;
    if (added > 0
        && !permit.makeRoom(excess, added, each -> memory(each.heldFilters, each.accountCount))) {
      countRefusal();
      throw Status.RESOURCE_EXHAUSTED
          .withDescription(
              ("too many filters in all subscriptions: each beyond %d counts as %d accounts, and"
                      + " the node's limit is %d (--stream-max-accounts)")
                  .formatted(maxFilters, MemoryBudget.ACCOUNTS_PER_FILTER, limits.accounts()))
          .asRuntimeException();
    }
  }

  private static long memory(long filters, long accounts) {
    return accounts + filters * MemoryBudget.ACCOUNTS_PER_FILTER;
  }

  /// Present if subscriptions were recently refused or evicted at a limit of the node.
  public Optional<Problem> problem() {
    return refusals.problem();
  }

  /// Counts a request that was refused at a limit.
  public void countRefusal() {
    limitRefusals.incrementAndGet();
  }

  /// Adds the node's usage and refusal counters to `metrics`.
  ///
  /// @param subscribers the open subscriptions; a call that has sent no request holds a permit, but
  ///   is not one
  public synchronized void report(Metrics metrics, int subscribers) {
    totalUsage.report(metrics, subscribers);
    metrics.counter(
        "slow_disconnects",
        "Subscribers disconnected for reading too slowly",
        Stream.of(Disconnect.LAGGED, Disconnect.STALLED, Disconnect.MEMORY)
            .mapToLong(totalUsage::disconnects)
            .sum());
    metrics.counter(
        "authentication_failures",
        "Requests with a missing or unknown token",
        authenticationFailures.get());
    metrics.counter(
        "limit_refusals",
        "Requests refused at a limit of subscribers, filters or accounts",
        limitRefusals.get());
  }

  /// The slots by which the slowest subscriber lags.
  public synchronized long maxLagSlots() {
    return totalUsage.maxLagSlots();
  }

  /// Returns the current subscriptions, in no particular order. The lock, which the stream thread
  /// also takes, is held only to copy the set of permits.
  public List<SubscriberInfo> subscribers() {
    List<Permit> permits;
    synchronized (this) {
      permits = List.copyOf(totalUsage.permits);
    }
    return permits.stream().map(Permit::snapshot).toList();
  }

  /// Returns one status for each token name that has been used to subscribe; empty without
  /// authentication.
  public synchronized List<ComponentStatus> status() {
    List<ComponentStatus> statuses = new ArrayList<>();
    usageByTokenName.forEach(
        (name, usage) -> {
          var metrics = new Metrics();
          usage.report(metrics, usage.permits.size());
          String summary =
              "%s subscribers, lag %s slots, %d disconnected"
                  .formatted(
                      usage.permits.size(),
                      usage.maxLagSlots(),
                      LongStream.of(usage.disconnects).sum());
          statuses.add(
              Row.instance(RowDetails.Kind.TOKEN, name).measured(summary, metrics).build());
        });
    return tokens.areRequired() ? statuses : List.of();
  }

  /// Tracks what one subscription counts against the limits, until it is released.
  public final class Permit {
    private final Client client;
    private final Usage usage;
    private final String protocol;
    private final @Nullable SocketAddress address;
    private final long startNs = System.nanoTime();
    private int accountCount;
    private int heldFilters;
    private int overlap;
    private volatile boolean isLowPriority;
    private volatile long costlyUntilNs = startNs;
    private volatile boolean isEvicted;
    volatile long lagSlots;
    volatile long queuedBytes;

    private Permit(Client client, Usage usage, String protocol, @Nullable SocketAddress address) {
      this.client = client;
      this.usage = usage;
      this.protocol = protocol;
      this.address = address;
    }

    /// Identifies the client: by the token's name, or else by the connection. An IP address would
    /// not do, since a load balancer has only one.
    public Object owner() {
      return tokens.areRequired() ? usage : Objects.requireNonNullElse(address, this);
    }

    private List<Permit> ownerPermits() {
      return usage.permits.stream().filter(permit -> permit.owner().equals(owner())).toList();
    }

    /// Frees `excess` of a resource of the node, of which this subscription needs `added` more, and
    /// returns whether it did. It evicts subscriptions of a client that has more than half of the
    /// resource, and more than twice what this client would have, but never its last one. A smaller
    /// client may be an ordinary one beside a leak that opens a connection for each subscription.
    private boolean makeRoom(long excess, long added, ToLongFunction<Permit> amount) {
      if (excess <= 0) {
        return true;
      }
      Map<Object, Long> byOwner = new HashMap<>();
      totalUsage.permits.forEach(
          each -> byOwner.merge(each.owner(), amount.applyAsLong(each), Long::sum));
      ToLongFunction<Permit> owned = each -> byOwner.getOrDefault(each.owner(), 0L);
      Permit top = totalUsage.permits.stream().max(Comparator.comparingLong(owned)).orElse(this);
      long most = owned.applyAsLong(top);
      boolean isMajority = 2 * most > totalUsage.permits.stream().mapToLong(amount).sum();
      boolean isEvicting =
          isMajority
              && most > 2 * (owned.applyAsLong(this) + added)
              && most
                      - top.ownerPermits().stream()
                          .mapToLong(amount)
                          .filter(n -> n > 0)
                          .min()
                          .orElse(0)
                  >= excess;
      String name = tokens.areRequired() ? top.client.name() : top.snapshot().address();
      refusals.degrade(
          Refusals.Limit.SUBSCRIPTIONS,
          new Problem(
              "stream subscriptions are %s at the node's limit%s"
                  .formatted(
                      isEvicting ? "evicted" : "refused",
                      isMajority ? "; the client " + name + " uses the most" : ""),
              "find the client that leaks subscriptions, or raise --stream-max-subscribers or --stream-max-accounts"));
      for (long freed = 0; isEvicting && freed < excess; ) {
        Permit victim =
            Collections.max(
                top.ownerPermits(),
                Comparator.comparingLong(amount).thenComparingLong(each -> each.startNs));
        freed += amount.applyAsLong(victim);
        victim.isEvicted = true;
        victim.release();
      }
      return isEvicting;
    }

    /// Whether the subscription must end, because its share went to a client that uses less.
    public boolean isEvicted() {
      return isEvicted;
    }

    private void updatePriority() {
      List<Permit> permits = ownerPermits();
      int load = permits.stream().mapToInt(permit -> 1 + permit.overlap).sum();
      permits.forEach(permit -> permit.isLowPriority = load > MAX_PRIORITY_LOAD);
    }

    /// Whether the subscription is served after those of clients that cost less.
    public boolean isLowPriority() {
      return isLowPriority || System.nanoTime() - costlyUntilNs < 0;
    }

    /// Gives the subscription low priority for ten seconds, because of a costly update.
    public void lowerPriority() {
      costlyUntilNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(10);
    }

    private void checkOverlap(int newOverlap) {
      int total =
          ownerPermits().stream().mapToInt(each -> each.overlap).sum() - overlap + newOverlap;
      if (total > MAX_OVERLAP) {
        countRefusal();
        throw (newOverlap > MAX_OVERLAP ? Status.INVALID_ARGUMENT : Status.RESOURCE_EXHAUSTED)
            .withDescription(
                ("too many overlapping filters: %d in this request and %d in the client's other"
                        + " subscriptions, and the limit is %d; account_include matches any of its"
                        + " accounts, so move an account that must also be present, such as a program,"
                        + " to account_required, or merge the filters into one; filters also"
                        + " overlap if their account_exclude lists differ")
                    .formatted(newOverlap, total - newOverlap, MAX_OVERLAP))
            .asRuntimeException();
      }
    }

    private SubscriberInfo snapshot() {
      return new SubscriberInfo(
          client.name(),
          protocol,
          address instanceof InetSocketAddress inet
              ? Endpoint.of(inet).toString()
              : Objects.toString(address, ""),
          Duration.ofNanos(System.nanoTime() - startNs),
          lagSlots,
          queuedBytes);
    }

    /// Replaces the counts of the subscription's previous request with those of a new request.
    ///
    /// @throws StatusRuntimeException with `INVALID_ARGUMENT`, which clients do not retry, if the
    ///   request alone exceeds a limit; with `RESOURCE_EXHAUSTED` if it exceeds a limit together
    ///   with the other subscriptions; or with `CANCELLED` if this permit has been released
    public void updateUsage(int filterCount, int newAccountCount, int newOverlap) {
      synchronized (AccessControl.this) {
        if (!usage.permits.contains(this)) {
          throw (isEvicted
                  ? Status.RESOURCE_EXHAUSTED.withDescription(EVICTED)
                  : Status.CANCELLED.withDescription("the call has ended"))
              .asRuntimeException();
        }
        int addedAccounts = newAccountCount - accountCount;
        Status invalid = Status.INVALID_ARGUMENT;
        checkLimit("filters", filterCount, filterCount, client, StreamLimits::filters, invalid);
        checkLimit(
            "accounts", newAccountCount, newAccountCount, client, StreamLimits::accounts, invalid);
        checkOverlap(newOverlap);
        long reserve = reserveFor(memory(filterCount - heldFilters, addedAccounts));
        if (addedAccounts > 0) {
          checkAccounts(addedAccounts, reserve);
        }
        checkFilterMemory(this, filterCount - heldFilters, addedAccounts, reserve);
        totalUsage.filterCount += filterCount - heldFilters;
        heldFilters = filterCount;
        totalUsage.accountCount += addedAccounts;
        usage.accountCount += addedAccounts;
        accountCount = newAccountCount;
        overlap = newOverlap;
        updatePriority();
      }
    }

    /// Returns by how many accounts this client may exceed the node's limit. One subscription may
    /// fill the limit and is never evicted, so clients with up to 1 % of it share another quarter.
    private long reserveFor(long addedMemory) {
      long held =
          ownerPermits().stream()
              .mapToLong(each -> memory(each.heldFilters, each.accountCount))
              .sum();
      return held + addedMemory <= limits.accounts() / 100 ? limits.accounts() / 4 : 0;
    }

    private void checkAccounts(int added, long reserve) {
      long ownAccounts = usage.accountCount + added;
      boolean exceedsOwnLimit = exceedsOwnLimit(client, ownAccounts, StreamLimits::accounts);
      if (!exceedsOwnLimit) {
        makeRoom(
            totalUsage.accountCount - reserve + added - limits.accounts(),
            added,
            each -> each.accountCount);
      }
      checkLimit(
          "accounts",
          totalUsage.accountCount - reserve + added,
          exceedsOwnLimit ? ownAccounts : 0,
          client,
          StreamLimits::accounts,
          Status.RESOURCE_EXHAUSTED);
    }

    /// Whether the client's token has been removed from the token file.
    public boolean isRevoked() {
      return tokens.isRevoked(client);
    }

    /// Records the subscription's current lag and queue size, for the metrics.
    public void recordMetrics(long lagSlots, long queuedBytes) {
      this.lagSlots = lagSlots;
      this.queuedBytes = queuedBytes;
    }

    /// Records that the node ended the subscription, and why.
    @SuppressWarnings("EnumOrdinal") // the ordinal is only an array index
    public void recordDisconnect(Disconnect reason) {
      synchronized (AccessControl.this) {
        totalUsage.disconnects[reason.ordinal()]++;
        usage.disconnects[reason.ordinal()]++;
      }
    }

    /// Stops counting this subscription against the limits. Idempotent.
    public void release() {
      synchronized (AccessControl.this) {
        if (usage.permits.remove(this)) {
          totalUsage.permits.remove(this);
          totalUsage.filterCount -= heldFilters;
          totalUsage.accountCount -= accountCount;
          usage.accountCount -= accountCount;
          updatePriority();
        }
      }
    }
  }
}
