package org.vexor.masque.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.vexor.masque.MasqueLab;
import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.http.RecordedTunnel;
import org.vexor.masque.http.RequestFailure;
import org.vexor.masque.http.StreamError;
import org.vexor.masque.http.UdpFlow;
import org.vexor.masque.proxy.access.AccessList;
import org.vexor.masque.proxy.limit.ProxyLimits;
import org.vexor.masque.proxy.resolve.Resolution;
import org.vexor.masque.uri.UdpTarget;

/// Tests that a connection stays usable after more requests than its stream limit allows, and after
/// many cancelled ones.
final class ManyRequestsTest {
  private static final int MAX_STREAMS = 5;

  private final ProxyLab lab = new ProxyLab();
  private final MasqueProxy proxy =
      lab.start(
          ProxyLab.settings(
              AccessList.allowAll(),
              new ProxyLimits(
                  10_000,
                  10_000,
                  MAX_STREAMS,
                  100,
                  100,
                  0,
                  0,
                  0,
                  32,
                  16,
                  Duration.ofSeconds(5),
                  Duration.ofSeconds(5),
                  Duration.ofSeconds(30),
                  Duration.ofMinutes(5)),
              ProxyLab.LOOPBACK),
          _ -> resolveToLoopback());

  private static CompletionStage<Resolution> resolveToLoopback() {
    return CompletableFuture.completedFuture(
        new Resolution.Addresses(List.of(InetAddress.getLoopbackAddress())));
  }

  @AfterEach
  void closeLab() {
    lab.close();
  }

  private static void close(RecordedTunnel tunnel) throws Exception {
    UdpFlow flow = MasqueLab.await(tunnel.flow);
    flow.stream().eventLoop().execute(flow::close);
  }

  /// A request that fails because the stream limit is reached must not use up a stream ID: a
  /// skipped ID would implicitly open a stream that never closes (RFC 9000 §2.1).
  @ParameterizedTest
  @EnumSource(names = {"HTTP_3", "HTTP_2"})
  void aBurstAboveTheStreamLimitLeaksNoStreams(HttpVersion version) throws Exception {
    ProxyLab.ClientConnection client = lab.client(version, proxy);
    UdpTarget target = lab.startEcho();
    for (int burst = 0; burst < 3; burst++) {
      var tunnels = new ArrayList<RecordedTunnel>();
      for (int i = 0; i < 4 * MAX_STREAMS; i++) {
        tunnels.add(client.connectUdp(target));
      }
      int grantedCount = 0;
      for (RecordedTunnel each : tunnels) {
        MasqueLab.await("a response or failure", () -> each.flow.isDone() || each.failure.isDone());
        if (each.flow.isDone()) {
          grantedCount++;
          close(each);
        } else {
          assertEquals(RequestFailure.Kind.NO_STREAM, each.failure.join().kind());
        }
      }
      assertTrue(
          grantedCount <= MAX_STREAMS,
          "more tunnels than the stream limit: " + grantedCount + " in burst " + burst);
      MasqueLab.await("all tunnels to close", () -> proxy.admission().quotas().tunnels() == 0);
      MasqueLab.await("new stream credit", () -> canOpenTunnel(client, target));
    }
  }

  private static boolean canOpenTunnel(ProxyLab.ClientConnection client, UdpTarget target) {
    RecordedTunnel tunnel = client.connectUdp(target);
    MasqueLab.await("a response or failure", () -> tunnel.flow.isDone() || tunnel.failure.isDone());
    try {
      if (tunnel.flow.isDone()) {
        close(tunnel);
      }
    } catch (Exception e) {
      throw new AssertionError(e);
    }
    return tunnel.flow.isDone();
  }

  /// Browsers cancel the requests that a proxy refuses, so one connection can see many
  /// cancellations.
  @ParameterizedTest
  @EnumSource(names = {"HTTP_3", "HTTP_2"})
  void manyCancelledRequestsDoNotCloseTheConnection(HttpVersion version) throws Exception {
    ProxyLab.ClientConnection client = lab.client(version, proxy);
    RecordedTunnel longLivedTunnel = client.connectUdp(lab.startEcho());
    longLivedTunnel.assertEchoes(10);
    UdpTarget target = lab.startEcho();
    for (int i = 0; i < 300; i++) {
      RecordedTunnel tunnel = client.connectUdp(target);
      MasqueLab.await(
          "a response or failure", () -> tunnel.flow.isDone() || tunnel.failure.isDone());
      if (tunnel.flow.isDone()) {
        UdpFlow flow = tunnel.flow.join();
        flow.stream()
            .eventLoop()
            .execute(() -> flow.abort(StreamError.CANCELLED, "cancelled by the test"));
      }
    }
    longLivedTunnel.assertEchoes(20);
  }
}
