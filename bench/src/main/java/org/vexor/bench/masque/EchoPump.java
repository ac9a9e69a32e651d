package org.vexor.bench.masque;

import io.netty.channel.EventLoop;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import org.vexor.bench.netty.Transport;
import org.vexor.bench.process.MeasuredProcess;
import org.vexor.masque.http.FieldLines;
import org.vexor.masque.http.RequestHead;
import org.vexor.masque.http3.Http3Connection;
import org.vexor.masque.http3.Http3Options;
import org.vexor.masque.uri.UdpTarget;
import org.vexor.masque.uri.UriTemplate;
import org.vexor.quic.ConnectRequest;
import org.vexor.quic.EndpointOptions;
import org.vexor.quic.QuicClient;

/// Loads a CONNECT-UDP proxy from one event loop. Prints the send and echo rates, the loss and the
/// proxy's CPU time per echo as a JSON line.
///
/// The options are `--template URI --ca FILE --target HOST:PORT --pid PROXY`, `--connections N`,
/// `--tunnels N` per connection, `--size BYTES`, `--warmup S` and `--seconds S`. `--window N` keeps
/// N datagrams in flight per tunnel; `--rate N` sends N per second in total instead.
public final class EchoPump {
  private static final long CHECK_MS = 50;
  private static final long TIMEOUT_SECONDS = 20;

  /// The send interval with `--rate`.
  private static final long TICK_NS = 200_000;

  private static final EndpointOptions ENDPOINT =
      EndpointOptions.DEFAULT.withPathMtu(1_350, false).withDatagramQueue(4_096);

  private final LoadOptions options;
  private final List<PumpedTunnel> tunnels = new ArrayList<>();
  private long nextSendNs;
  private int next;

  private EchoPump(LoadOptions options) {
    this.options = options;
  }

  public static void main(String[] arguments) throws Exception {
    new EchoPump(LoadOptions.parse(arguments)).run();
    // This also stops the event loop.
    System.exit(0);
  }

  private void run() throws Exception {
    UriTemplate template = UriTemplate.parse(options.text("--template", ""));
    Transport transport = Transport.of("ours-udp", "");
    EventLoop loop = transport.group().next();
    try (QuicClient client = options.client(transport, ENDPOINT)) {
      for (int i = 0; i < options.number("--connections", "1"); i++) {
        open(connect(client, template), template);
      }
      loop.execute(() -> start(loop));
      TimeUnit.SECONDS.sleep(options.number("--warmup", "5"));
      var proxy = new MeasuredProcess(options.number("--pid", "0"));
      long sent = sum(loop, PumpedTunnel::sent);
      long received = sum(loop, PumpedTunnel::received);
      long cpuNs = proxy.cpuNs();
      long startNs = System.nanoTime();
      TimeUnit.SECONDS.sleep(options.number("--seconds", "5"));
      double seconds = (System.nanoTime() - startNs) / 1e9;
      double cpuUs = (proxy.cpuNs() - cpuNs) / 1e3;
      long echoes = sum(loop, PumpedTunnel::received) - received;
      System.out.printf(
          Locale.ROOT,
          "{\"size\":%d,\"tunnels\":%d,\"sent_per_second\":%.0f,\"pps\":%.0f,\"lost\":%d,"
              + "\"proxy_cpu_us_per_echo\":%.3f,\"proxy_cores\":%.3f}%n",
          options.number("--size", "1200"),
          tunnels.size(),
          (sum(loop, PumpedTunnel::sent) - sent) / seconds,
          echoes / seconds,
          sum(loop, PumpedTunnel::lost),
          echoes == 0 ? 0 : cpuUs / echoes,
          cpuUs / 1e6 / seconds);
    }
  }

  private static Http3Connection connect(QuicClient client, UriTemplate template) throws Exception {
    var opened = new CompletableFuture<Http3Connection>();
    client
        .connect(
            ConnectRequest.named(
                new InetSocketAddress(template.host(), template.port()),
                template.host(),
                Http3Connection.client(Http3Options.CLIENT, opened::complete)))
        .toCompletableFuture()
        .get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    return opened.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
  }

  private void open(Http3Connection connection, UriTemplate template) throws Exception {
    UdpTarget target = UdpTarget.of(options.text("--target", "127.0.0.1:9999"));
    RequestHead head =
        RequestHead.connectUdp(template.authority(), template.path(target), FieldLines.EMPTY);
    int window = options.has("--rate") ? 0 : options.number("--window", "8");
    for (int i = 0; i < options.number("--tunnels", "4"); i++) {
      var tunnel = new PumpedTunnel(options.number("--size", "1200"), window);
      connection.request(head, tunnel);
      tunnel.opened().get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
      tunnels.add(tunnel);
    }
  }

  private void start(EventLoop loop) {
    tunnels.forEach(PumpedTunnel::fillWindow);
    var _ =
        loop.scheduleWithFixedDelay(
            () -> tunnels.forEach(PumpedTunnel::checkTimeout),
            CHECK_MS,
            CHECK_MS,
            TimeUnit.MILLISECONDS);
    if (options.has("--rate")) {
      long gapNs = TimeUnit.SECONDS.toNanos(1) / options.number("--rate", "1");
      nextSendNs = System.nanoTime();
      var _ = loop.scheduleWithFixedDelay(() -> sendDue(gapNs), 0, TICK_NS, TimeUnit.NANOSECONDS);
    }
  }

  /// Sends the datagrams that are due, round-robin over the tunnels.
  private void sendDue(long gapNs) {
    long nowNs = System.nanoTime();
    while (nextSendNs < nowNs) {
      nextSendNs += gapNs;
      next = (next + 1) % tunnels.size();
      tunnels.get(next).send();
    }
  }

  private long sum(EventLoop loop, ToLongFunction<PumpedTunnel> count) throws Exception {
    return loop.submit(() -> tunnels.stream().mapToLong(count).sum()).get();
  }
}
