package org.vexor.serve.stream.access;

import io.grpc.Status;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToIntFunction;
import org.vexor.base.text.UserFile;
import org.vexor.runtime.io.FileFailure;

/// Authenticates clients and accounts for their subscriptions. Thread-safe.
public final class AccessControl {
  /// An authenticated client. Tokens with the same name share their usage.
  public record Client(String name, String tokenDigest, StreamLimits limits) {}

  private static final class Usage {
    int subscribers;
    long accounts;
  }

  private final Optional<Path> file;
  private final StreamLimits limits;
  private final Usage total = new Usage();
  private final Map<String, Usage> byName = new HashMap<>();
  private final AtomicLong unauthenticated = new AtomicLong();
  private final AtomicLong refused = new AtomicLong();
  private volatile Map<String, Client> clients = Map.of();

  /// @param file the tokens; empty to disable authentication
  public AccessControl(Optional<Path> file, StreamLimits limits) throws IOException {
    this.file = file;
    this.limits = limits;
    reload();
    if (file.isPresent() && clients.isEmpty()) { // on a reload, this revokes the last token
      throw new IOException(
          "--stream-tokens " + file.get() + " has no tokens: add a line 'NAME TOKEN'");
    }
  }

  /// Reads the token file again. After a failure the previous tokens stay valid.
  public void reload() throws IOException {
    if (file.isPresent()) {
      try {
        clients = TokenFile.parse(UserFile.SETTINGS.read(file.get()), limits);
      } catch (IllegalArgumentException e) {
        throw new IOException("--stream-tokens " + file.get() + ": " + e.getMessage(), e);
      } catch (IOException e) {
        throw new IOException("--stream-tokens " + file.get() + ": " + FileFailure.why(e), e);
      }
    }
  }

  /// The client with this token; empty if authentication fails.
  public Optional<Client> authenticate(Optional<String> token) {
    if (file.isEmpty()) {
      return Optional.of(new Client("", "", limits));
    }
    Optional<Client> client = token.map(TokenFile::digest).map(clients::get);
    if (client.isEmpty()) {
      unauthenticated.incrementAndGet();
    }
    return client;
  }

  /// Admits one subscription.
  ///
  /// @throws StatusRuntimeException `RESOURCE_EXHAUSTED` at a limit
  public synchronized Permit admit(Client client) {
    Usage usage = byName.computeIfAbsent(client.name(), _ -> new Usage());
    check(
        "subscribers",
        total.subscribers + 1L,
        usage.subscribers + 1L,
        client,
        StreamLimits::subscribers);
    total.subscribers++;
    usage.subscribers++;
    return new Permit(client, usage);
  }

  private void check(
      String what, long ofNode, long ofClient, Client client, ToIntFunction<StreamLimits> limit) {
    String exceeded;
    if (ofNode > limit.applyAsInt(limits)) {
      exceeded =
          "the node's limit is %d (--stream-max-%s)".formatted(limit.applyAsInt(limits), what);
    } else if (ofClient > limit.applyAsInt(client.limits())) {
      exceeded = "this token's limit is " + limit.applyAsInt(client.limits());
    } else {
      return;
    }
    refused.incrementAndGet();
    throw Status.RESOURCE_EXHAUSTED
        .withDescription("too many " + what + ": " + exceeded)
        .asRuntimeException();
  }

  /// Adds the counters to a status row.
  public synchronized void report(Map<String, Number> figures) {
    figures.put("filter_accounts", total.accounts);
    figures.put("authentication_failures", unauthenticated.get());
    figures.put("limit_refusals", refused.get());
  }

  /// One subscription's share of the limits.
  public final class Permit {
    private final Client client;
    private final Usage usage;
    private int accounts;

    private Permit(Client client, Usage usage) {
      this.client = client;
      this.usage = usage;
    }

    /// Accounts for a request in place of the previous one.
    ///
    /// @throws StatusRuntimeException `RESOURCE_EXHAUSTED` at a limit
    public void resize(int filters, int newAccounts) {
      synchronized (AccessControl.this) {
        int added = newAccounts - accounts;
        check("filters", filters, filters, client, StreamLimits::filters);
        check(
            "accounts",
            total.accounts + added,
            usage.accounts + added,
            client,
            StreamLimits::accounts);
        total.accounts += added;
        usage.accounts += added;
        accounts = newAccounts;
      }
    }

    /// Whether the token was removed from the file.
    public boolean isRevoked() {
      return file.isPresent() && !clients.containsKey(client.tokenDigest());
    }

    /// Returns the share. Call once.
    public void release() {
      synchronized (AccessControl.this) {
        total.accounts -= accounts;
        usage.accounts -= accounts;
        total.subscribers--;
        usage.subscribers--;
      }
    }
  }
}
