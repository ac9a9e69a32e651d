package org.vexor.masque.proxy.resolve;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apiguardian.api.API;
import org.vexor.base.ClientShare;
import org.vexor.linux.LibcMessages;

/// Resolves host names with the operating system's resolver, including its hosts file and cache.
/// Each lookup runs on its own virtual thread.
@API(status = API.Status.STABLE)
public final class SystemResolver implements HostResolver {
  /// The `gai_strerror` messages for EAI_AGAIN, EAI_FAIL and EAI_SYSTEM. Failures are classified by
  /// message, because the JDK does not expose the error code.
  private static final List<String> FAILURE_MESSAGES =
      List.of(
          "Temporary failure in name resolution",
          "Non-recoverable failure in name resolution",
          "System error");

  /// The messages for EAI_NODATA and EAI_ADDRFAMILY, which mean that the name exists but has no
  /// address.
  private static final List<String> NO_ADDRESS_MESSAGES =
      List.of("No address associated with hostname", "Address family for hostname not supported");

  /// The client of each lookup in progress.
  private final List<Object> clients = new ArrayList<>();

  private final int maxConcurrent;
  private final Function<String, Resolution> lookup;
  private final Duration timeout;

  /// Creates a resolver.
  ///
  /// @param timeout the timeout of a lookup
  /// @param maxConcurrent the maximum number of concurrent lookups, of which one client may have
  ///   three quarters; further lookups yield [Resolution.Busy]
  public SystemResolver(Duration timeout, int maxConcurrent) {
    this(timeout, maxConcurrent, SystemResolver::lookUp);
  }

  SystemResolver(Duration timeout, int maxConcurrent, Function<String, Resolution> lookup) {
    this.timeout = timeout;
    this.maxConcurrent = maxConcurrent;
    this.lookup = lookup;
  }

  @Override
  public CompletionStage<Resolution> resolve(String host) {
    return resolve(host, new Object());
  }

  @Override
  public CompletionStage<Resolution> resolve(String host, Object client) {
    if (!tryAcquire(client)) {
      return CompletableFuture.completedFuture(new Resolution.Busy());
    }
    var result = new CompletableFuture<Resolution>();
    // The permit is held until the resolver returns, even after the timeout.
    Thread _ =
        Thread.ofVirtual()
            .name("resolve")
            .start(
                () -> {
                  try {
                    boolean _ = result.complete(lookup.apply(host));
                  } finally {
                    release(client);
                  }
                });
    return result.completeOnTimeout(
        new Resolution.TimedOut(), timeout.toNanos(), TimeUnit.NANOSECONDS);
  }

  private synchronized boolean tryAcquire(Object client) {
    return clients.size() < maxConcurrent
        && Collections.frequency(clients, client) < ClientShare.of(maxConcurrent)
        && clients.add(client);
  }

  private synchronized void release(Object client) {
    clients.remove(client);
  }

  private static Resolution lookUp(String host) {
    try {
      return new Resolution.Addresses(List.of(InetAddress.getAllByName(host)));
    } catch (UnknownHostException e) {
      return classify(String.valueOf(e.getMessage()));
    }
  }

  /// Classifies a failed lookup.
  ///
  /// @param message the message of the JDK's exception, which includes the C library's error text
  static Resolution classify(String message) {
    if (FAILURE_MESSAGES.stream().anyMatch(text -> LibcMessages.contains(message, text))) {
      return new Resolution.Failed(message);
    }
    boolean nameExists =
        NO_ADDRESS_MESSAGES.stream().anyMatch(text -> LibcMessages.contains(message, text));
    return new Resolution.NotFound(nameExists ? "NOERROR" : "NXDOMAIN");
  }
}
