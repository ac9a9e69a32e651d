package org.vexor.bench.masque;

import io.netty.buffer.ByteBuf;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.vexor.bench.netty.Transport;
import org.vexor.bench.process.MeasuredProcess;
import org.vexor.masque.client.Credentials;
import org.vexor.masque.http.FlowCounters;
import org.vexor.masque.http.FlowEnd;
import org.vexor.masque.http.RequestFailure;
import org.vexor.masque.http.RequestHead;
import org.vexor.masque.http.RequestStream;
import org.vexor.masque.http.ResponseHandler;
import org.vexor.masque.http.ResponseHead;
import org.vexor.masque.http.StreamListener;
import org.vexor.masque.http3.Http3Connection;
import org.vexor.masque.http3.Http3Options;
import org.vexor.masque.ip.IpCapsule;
import org.vexor.masque.ip.IpFlow;
import org.vexor.masque.ip.IpFlowHandler;
import org.vexor.masque.ip.IpScope;
import org.vexor.masque.uri.UriTemplate;
import org.vexor.quic.ConnectRequest;
import org.vexor.quic.EndpointOptions;
import org.vexor.quic.QuicClient;

/// Opens IP tunnels to a Vexor proxy, one per connection, and keeps them open. Prints the setup
/// rate, the time from the first packet to the address assignment, and the proxy's CPU time and
/// memory per tunnel as a JSON line.
///
/// The options are `--proxy ADDR:PORT --ca FILE --pid PROXY`, `--clients N`, `--together N`
/// concurrent setups, and `--before N` warm-up rounds.
public final class IpClients {
  private static final long TIMEOUT_SECONDS = 120;

  /// Lets the proxy become idle.
  private static final long SETTLE_SECONDS = 3;

  private final LoadOptions options;
  private final ConcurrentLinkedQueue<Long> timesNs = new ConcurrentLinkedQueue<>();
  private final ConcurrentLinkedQueue<String> failures = new ConcurrentLinkedQueue<>();

  private IpClients(LoadOptions options) {
    this.options = options;
  }

  public static void main(String[] arguments) throws Exception {
    new IpClients(LoadOptions.parse(arguments)).run();
    // This also stops the event loop.
    System.exit(0);
  }

  private void run() throws Exception {
    UriTemplate template =
        UriTemplate.parseIp("https://" + options.text("--proxy", "") + UriTemplate.DEFAULT_IP_PATH);
    RequestHead head =
        RequestHead.connectIp(
            template.authority(),
            template.expand(IpScope.ALL.values()),
            new Credentials.None().fields(true));
    int clients = options.number("--clients", "1000");
    var proxy = new MeasuredProcess(options.number("--pid", "0"));
    int concurrency = options.number("--together", "32");
    for (int i = options.number("--before", "6"); i > 0; i--) {
      try (QuicClient client = client()) {
        open(client, template, head, concurrency, clients);
      }
    }
    TimeUnit.SECONDS.sleep(SETTLE_SECONDS);
    timesNs.clear();
    failures.clear();
    try (QuicClient client = client()) {
      long memory = proxy.residentKb();
      long cpuNs = proxy.cpuNs();
      long startNs = System.nanoTime();
      open(client, template, head, concurrency, clients);
      double seconds = (System.nanoTime() - startNs) / 1e9;
      double cpuUs = (proxy.cpuNs() - cpuNs) / 1e3;
      TimeUnit.SECONDS.sleep(SETTLE_SECONDS);
      List<Long> sorted = timesNs.stream().sorted().toList();
      long after = proxy.residentKb();
      System.out.printf(
          Locale.ROOT,
          "{\"clients\":%d,\"failed\":%d,\"per_second\":%.0f,\"median_ms\":%.1f,"
              + "\"proxy_cpu_us_each\":%.0f,\"proxy_kib_each\":%.1f,\"proxy_rss_kib\":%d}%n",
          sorted.size(),
          failures.size(),
          sorted.size() / seconds,
          sorted.isEmpty() ? 0 : sorted.get(sorted.size() / 2) / 1e6,
          cpuUs / clients,
          (after - memory) / (double) clients,
          after);
      failures.stream().distinct().forEach(System.err::println);
    }
  }

  private QuicClient client() {
    return options.client(Transport.of("ours-udp", ""), EndpointOptions.DEFAULT);
  }

  private void open(
      QuicClient client, UriTemplate template, RequestHead head, int concurrency, int count)
      throws InterruptedException {
    var address = new InetSocketAddress(template.host(), template.port());
    var permits = new Semaphore(concurrency);
    var left = new CountDownLatch(count);
    for (int i = 0; i < count; i++) {
      permits.acquire();
      var setup =
          new TunnelSetup(
              () -> {
                permits.release();
                left.countDown();
              });
      client
          .connect(
              ConnectRequest.named(
                  address,
                  template.host(),
                  Http3Connection.client(
                      Http3Options.CLIENT, connection -> connection.request(head, setup))))
          .whenComplete(
              (_, failure) -> {
                if (failure != null) {
                  setup.end("connecting: " + failure);
                }
              });
    }
    if (!left.await(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
      failures.add(left.getCount() + " tunnels were not opened in time");
    }
  }

  /// One tunnel request, which is complete when its address is assigned.
  private final class TunnelSetup implements ResponseHandler, IpFlowHandler {
    private final long startNs = System.nanoTime();
    private final Runnable done;
    private boolean finished;

    private TunnelSetup(Runnable done) {
      this.done = done;
    }

    private synchronized void end(String failure) {
      if (!finished) {
        finished = true;
        if (failure.isEmpty()) {
          timesNs.add(System.nanoTime() - startNs);
        } else {
          failures.add(failure);
        }
        done.run();
      }
    }

    @Override
    public StreamListener response(RequestStream stream, ResponseHead head) {
      if (!head.isSuccess()) {
        end("status " + head.status());
      }
      var flow = new IpFlow(stream, this, new FlowCounters());
      flow.packets().open();
      return flow;
    }

    @Override
    public void failed(RequestFailure failure) {
      end(failure.toString());
    }

    @Override
    public void capsule(IpCapsule capsule) {
      if (capsule instanceof IpCapsule.AddressAssign) {
        end("");
      }
    }

    @Override
    public void payload(ByteBuf payload) {}

    @Override
    public void ended(FlowEnd end) {
      end(end.toString());
    }
  }
}
