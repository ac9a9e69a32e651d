package org.vexor.masque.proxy.resolve;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apiguardian.api.API;
import org.vexor.linux.internal.LibcMessages;

/// Resolves host names with the operating system's resolver, including its hosts file and cache.
/// Each lookup runs on its own virtual thread.
@API(status = API.Status.MAINTAINED)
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

  private final Semaphore permits;
  private final Duration timeout;

  /// Creates a resolver.
  ///
  /// @param timeout the timeout of a lookup
  /// @param maxConcurrent the maximum number of concurrent lookups; further lookups yield
  ///   [Resolution.Busy]
  public SystemResolver(Duration timeout, int maxConcurrent) {
    this.timeout = timeout;
    this.permits = new Semaphore(maxConcurrent);
  }

  @Override
  public CompletionStage<Resolution> resolve(String host) {
    if (!permits.tryAcquire()) {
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
                    boolean _ = result.complete(lookUp(host));
                  } finally {
                    permits.release();
                  }
                });
    return result.completeOnTimeout(
        new Resolution.TimedOut(), timeout.toNanos(), TimeUnit.NANOSECONDS);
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
