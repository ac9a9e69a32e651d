package org.vexor.gateway.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.gateway.masque.ProxyAccess;
import org.vexor.masque.ProxyClient;
import org.vexor.masque.proxy.MasqueProxy;
import org.vexor.masque.proxy.inbound.TcpListener;
import org.vexor.masque.proxy.tunnel.AccessLog;
import org.vexor.quic.tls.LocalAuthority;
import org.vexor.runtime.health.JobHealth;
import org.vexor.runtime.health.Problem;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.status.ComponentStatus.State;
import org.vexor.testkit.Await;
import org.vexor.testkit.net.FreePorts;

final class ProxyHealthTest {
  @TempDir private Path directory;
  private final AtomicLong nowNs = new AtomicLong();

  /// Starts a proxy with mTLS and a certificate for another name, which is valid for 820 days.
  private ProxyService service(int ageDays, String limits, Optional<ProxyClient> upstream)
      throws Exception {
    LocalAuthority.create(
            List.of("proxy.example"),
            List.of(),
            Instant.now().minus(Duration.ofDays(ageDays)),
            new SecureRandom())
        .save(directory);
    Path file =
        Files.writeString(
            directory.resolve("vexor.toml"),
            """
            [proxy]
            listen = '0.0.0.0:0'
            cert = '%1$s/cert.pem'
            key = '%1$s/key.pem'
            client_ca = '%1$s/ca.pem'
            [proxy.limits]
            %2$s
            """
                .formatted(directory, limits));
    ProxyConfig config = ProxyConfigs.read(file);
    return new ProxyService(
        config,
        new ProxyService.Dependencies(
            () -> config, List.of(), AccessLog.NONE, Optional.empty(), Optional.empty(), upstream),
        (_, _) -> {});
  }

  private ProxyService service(int ageDays, String limits) throws Exception {
    return service(ageDays, limits, Optional.empty());
  }

  private static ComponentStatus row(ProxyService service, String name) {
    return service.components().status().stream()
        .filter(row -> row.component().equals(name))
        .findFirst()
        .orElseThrow();
  }

  private ListenerHealth listeners(ProxyService service) {
    return new ListenerHealth(
        service.proxy(),
        () -> service.certificate().current().certificates().getFirst(),
        nowNs::get);
  }

  private void checkAfterTimeout(ListenerHealth health) {
    nowNs.addAndGet(JobHealth.TIMEOUT.toNanos() + 1);
    health.check();
  }

  @Test
  void isReadyAndDoesNotCountItsProbe() throws Exception {
    try (ProxyService service = service(0, "")) {
      Await.until(() -> row(service, "MASQUE proxy").state() == State.READY);
      assertEquals(Optional.empty(), service.problem().map(Problem::reason));
      assertEquals(State.READY, row(service, "certificate").state());
      ProxyStatistics.of(service.proxy())
          .values()
          .forEach((name, value) -> assertEquals(0, value.longValue(), name));
      service.proxy().admission().drain();
      assertEquals(Optional.of("shutting down"), service.problem().map(Problem::reason));
    }
  }

  @Test
  void anApproachingExpiryOnlyDegradesTheRow() throws Exception {
    try (ProxyService service = service(815, "")) {
      assertEquals(State.DEGRADED, row(service, "certificate").state());
      Await.until(() -> service.problem().map(Problem::reason).isEmpty());
    }
  }

  @Test
  void isNotReadyOutsideTheValidityPeriod() throws Exception {
    try (ProxyService service = service(821, "")) {
      assertTrue(
          service
              .problem()
              .map(Problem::reason)
              .orElseThrow()
              .startsWith("the certificate expired at "));
      assertTrue(row(service, "MASQUE proxy").action().startsWith("renew "));
    }
    try (ProxyService service = service(-1, "")) {
      assertTrue(
          service.problem().map(Problem::reason).orElseThrow().contains("is not valid before"));
    }
  }

  @Test
  void isNotReadyWithoutItsUpstreamProxy() throws Exception {
    try (var upstream =
            ProxyClient.start(ProxyAccess.of("127.0.0.1:" + FreePorts.reserve()).options());
        ProxyService service = service(0, "", Optional.of(upstream))) {
      Await.until(
          () ->
              service
                  .problem()
                  .map(Problem::reason)
                  .orElseThrow()
                  .startsWith("upstream: no tunnel"));
      assertEquals(State.OFF, row(service, "MASQUE client").state());
    }
  }

  @Test
  void noticesDeadListeners() throws Exception {
    try (ProxyService service = service(0, "")) {
      MasqueProxy proxy = service.proxy();
      ListenerHealth health = listeners(service);
      proxy.quic().orElseThrow().close();
      checkAfterTimeout(health);
      assertTrue(health.quicProblem().isPresent());
      assertEquals(Optional.empty(), health.tcpProblem());
      proxy.streams().orElseThrow().close();
      // The JDK closes a registered channel at its selector's next operation. Until then the kernel
      // accepts the probe, which fails with another error.
      Await.until(
          () -> health.tcpProblem().toString(),
          () -> {
            checkAfterTimeout(health);
            return health.tcpProblem().orElseThrow().reason().contains("Connection refused");
          });
    }
  }

  @Test
  void noticesTheConnectionLimitAndRecovers() throws Exception {
    try (ProxyService service = service(0, "connections = 1")) {
      TcpListener listener = service.proxy().streams().orElseThrow();
      ListenerHealth health = listeners(service);
      try (var _ = new Socket(InetAddress.getLoopbackAddress(), listener.address().getPort())) {
        Await.until(listener::isFull);
        checkAfterTimeout(health);
        assertTrue(health.tcpProblem().orElseThrow().reason().endsWith("connection limit reached"));
      }
      Await.until(() -> !listener.isFull());
      health.check();
      assertEquals(Optional.empty(), health.tcpProblem());
    }
  }
}
