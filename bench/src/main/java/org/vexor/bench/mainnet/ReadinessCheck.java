package org.vexor.bench.mainnet;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.vexor.packet.Endpoint;

/// Requests `/readyz` once per second in the steady state, where a failure is a false alarm, unless
/// the account filter is behind. Not thread-safe.
final class ReadinessCheck implements AutoCloseable {
  private static final int INTERVAL_MS = 1_000;

  private final HttpClient client = HttpClient.newHttpClient();
  private final HttpRequest request;
  private final Timeline timeline;
  private final AccountCheck account;
  private final Verdict verdict;
  private final AtomicInteger passed = new AtomicInteger();
  private final AtomicInteger failed = new AtomicInteger();
  private final AtomicInteger trueAlarms = new AtomicInteger();
  private long dueMs;

  ReadinessCheck(Endpoint node, Timeline timeline, AccountCheck account, Verdict verdict) {
    this.account = account;
    this.timeline = timeline;
    this.verdict = verdict;
    request =
        HttpRequest.newBuilder(URI.create("http://" + node + "/readyz"))
            .version(HttpClient.Version.HTTP_1_1)
            .timeout(Duration.ofSeconds(5))
            .build();
  }

  void poll() {
    long nowMs = timeline.nowMs();
    if (nowMs < dueMs || !timeline.steady.contains(nowMs)) {
      return;
    }
    dueMs = nowMs + INTERVAL_MS;
    boolean isFilterBehind = account.wasBehind();
    var _ =
        client
            .sendAsync(request, HttpResponse.BodyHandlers.ofString())
            .whenComplete(
                (response, failure) -> {
                  if (failure == null && response.statusCode() == 200) {
                    passed.incrementAndGet();
                  } else if (failure == null
                      && isFilterBehind
                      && response.body().contains("lookup table")) {
                    trueAlarms.incrementAndGet();
                  } else {
                    failed.incrementAndGet();
                    verdict.fail(
                        "not ready in the steady state",
                        failure == null ? response.body().strip() : failure);
                  }
                });
  }

  void report() {
    Verdict.line(
        "readiness",
        "%d checks passed, %d failed, and %d reported the backlog of the account filter"
            .formatted(passed.get(), failed.get(), trueAlarms.get()));
  }

  @Override
  public void close() {
    client.shutdownNow();
  }
}
