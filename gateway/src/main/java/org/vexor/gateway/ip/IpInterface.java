package org.vexor.gateway.ip;

import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.vexor.linux.KernelException;
import org.vexor.masque.ip.client.IpConfiguration;
import org.vexor.masque.ip.client.IpTunnelListener;
import org.vexor.packet.Endpoint;
import org.vexor.runtime.internal.Problem;

/// Applies the addresses, routes and MTU from the proxy to a TUN interface, on a dedicated thread.
/// Routes and DNS settings stay while the tunnel is down, so that nothing leaks. Thread-safe.
public final class IpInterface implements IpTunnelListener, AutoCloseable {
  private static final long REFRESH_SECONDS = 1;
  private static final String OUTAGE_ACTION =
      "check --auth and the proxy's --ip-pool, or run vexor doctor --proxy";

  private final String name;
  private final RouteOptions options;
  private final TunnelRoutes routes;
  private final Consumer<String> logger;
  private final AtomicReference<@Nullable IpConfiguration> pending = new AtomicReference<>();
  private final ScheduledExecutorService worker =
      new ScheduledThreadPoolExecutor(
          1,
          Thread.ofPlatform().daemon().name("ip-interface").factory(),
          new ThreadPoolExecutor.DiscardPolicy());
  private final InboundReplies replies;
  private boolean configured;
  private String reported = "";
  private volatile Optional<String> outage = Optional.of("waiting for the proxy");
  private volatile Optional<String> failure = Optional.empty();

  /// @param name of an existing interface
  /// @param logger receives state changes and warnings
  /// @throws KernelException if policy routing cannot be set up
  public IpInterface(String name, RouteOptions options, Consumer<String> logger) {
    this.name = name;
    this.options = options;
    this.logger = logger;
    routes = new TunnelRoutes(name, options);
    replies = new InboundReplies(name, routes.interfaceIndex(), logger);
    var _ =
        worker.scheduleWithFixedDelay(
            this::update, REFRESH_SECONDS, REFRESH_SECONDS, TimeUnit.SECONDS);
  }

  @Override
  public void configured(IpConfiguration configuration) {
    outage = Optional.empty();
    if (pending.getAndSet(configuration) == null) {
      worker.execute(this::update);
    }
  }

  @Override
  public void lost(String why) {
    outage = Optional.of(why);
    worker.execute(() -> report("lost: " + why));
  }

  /// Why the interface carries no traffic; empty while it does.
  public Optional<Problem> problem() {
    return failure
        .map(why -> new Problem(name + " " + why, "restart the tunnel if this persists"))
        .or(() -> outage.map(why -> new Problem(why, OUTAGE_ACTION)));
  }

  private void report(String line) {
    if (!line.equals(reported)) {
      reported = line;
      logger.accept(line);
    }
  }

  private void update() {
    IpConfiguration next = pending.getAndSet(null);
    try {
      replies.update();
      if (next != null) {
        apply(next);
      } else if (routes.refresh()) {
        logger.accept("restored the link and routes that another program had removed");
        useNameServers();
      }
      failure = Optional.empty();
    } catch (KernelException | IllegalStateException e) {
      pending.compareAndSet(null, next);
      failure = Optional.of("cannot be configured, retrying: " + e.getMessage());
      failure.ifPresent(this::report);
    }
  }

  private void apply(IpConfiguration configuration) {
    String summary = routes.apply(configuration);
    if (!configured) {
      useNameServers();
    }
    configured = true;
    boolean ipv6 =
        configuration.addresses().stream()
            .anyMatch(each -> !Endpoint.isIpv4(each.high(), each.low()));
    report(
        summary
            + (!routes.capturesIpv6()
                ? "; IPv6 is not tunneled"
                : ipv6 ? "" : "; IPv6 is blocked (withdrawn by the proxy, or MTU below 1280)"));
  }

  private void useNameServers() {
    if (!options.dns().isEmpty()) {
      NameServers.use(name, options.dns()).ifPresent(logger);
    }
  }

  @Override
  public void close() {
    worker.close();
    replies.close();
    routes.close();
  }
}
