package org.vexor.masque.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.vexor.masque.MasqueLab;
import org.vexor.masque.bind.BindCapsule;
import org.vexor.masque.bind.BoundRequest;
import org.vexor.masque.bind.PeerHeader;
import org.vexor.masque.http.FieldLines;
import org.vexor.masque.http.FlowCounters;
import org.vexor.masque.http.FlowEnd;
import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.http.RequestFailure;
import org.vexor.masque.http.RequestStream;
import org.vexor.masque.http.ResponseHandler;
import org.vexor.masque.http.ResponseHead;
import org.vexor.masque.http.StreamListener;
import org.vexor.masque.http.UdpFlow;
import org.vexor.masque.http.UdpFlowHandler;
import org.vexor.masque.proxy.access.AccessList;
import org.vexor.masque.proxy.limit.ProxyLimits;
import org.vexor.masque.proxy.outbound.LoopSockets;
import org.vexor.masque.proxy.policy.Rule;
import org.vexor.packet.Endpoint;
import org.vexor.packet.TrafficCounters;

/// Tests bound UDP, in which the proxy binds a public UDP port for a client, and its compression
/// contexts, which map a context ID to a peer address. The proxy binds 127.0.0.1 but advertises
/// 127.0.0.7, as it would behind a one-to-one NAT.
final class BoundContextsTest {
  private final ProxyLab lab = new ProxyLab();
  private final MasqueProxy proxy =
      lab.startWithBoundUdp(
          ProxyLab.settings(
              AccessList.allowAll(),
              ProxyLimits.DEFAULT,
              Rule.parse("127.0.0.9"),
              Rule.parse("::1")),
          MasqueLab.serverTls(),
          Optional.empty(),
          "127.0.0.1=127.0.0.7");

  @AfterEach
  void close() {
    lab.close();
  }

  /// A client with one bound port. It records the capsules that the proxy sends, and the sender of
  /// the first datagram.
  private final class BoundPort implements ResponseHandler, UdpFlowHandler {
    final CompletableFuture<UdpFlow> flow = new CompletableFuture<>();
    final CompletableFuture<Endpoint> publicAddress = new CompletableFuture<>();
    final CompletableFuture<Endpoint> firstSender = new CompletableFuture<>();
    final CompletableFuture<FlowEnd> end = new CompletableFuture<>();
    final Set<BindCapsule> responses = ConcurrentHashMap.newKeySet();

    BoundPort() throws Exception {
      lab.client(HttpVersion.HTTP_2, proxy)
          .send(BoundRequest.head(ProxyLab.TEMPLATE, FieldLines.EMPTY), this);
      // BoundRequest.begin registers context 2 as the uncompressed context, whose datagrams carry
      // the peer address.
      await(new BindCapsule.Ack(2));
    }

    void await(BindCapsule expected) {
      MasqueLab.await(expected.toString(), () -> responses.contains(expected));
    }

    void runOnEventLoop(Consumer<UdpFlow> task) {
      UdpFlow openFlow = flow.join();
      CompletableFuture.runAsync(
              () -> {
                task.accept(openFlow);
                openFlow.flush();
              },
              openFlow.stream().eventLoop())
          .join();
    }

    void send(BindCapsule capsule) {
      runOnEventLoop(
          openFlow -> openFlow.stream().write(capsule.encode(openFlow.stream().allocator())));
    }

    @Override
    public StreamListener response(RequestStream stream, ResponseHead head) {
      var openFlow = new UdpFlow(stream, this, new FlowCounters());
      BoundRequest.begin(openFlow);
      publicAddress.complete(BoundRequest.publicAddresses(head).getFirst());
      flow.complete(openFlow);
      return openFlow;
    }

    @Override
    public void failed(RequestFailure failure) {
      flow.completeExceptionally(new AssertionError(failure.toString()));
    }

    @Override
    public boolean wantsCapsule(long type) {
      return BindCapsule.isBindType(type);
    }

    @Override
    public boolean capsule(long type, ByteBuf value) {
      responses.add(BindCapsule.read(type, value).orElseThrow());
      return true;
    }

    @Override
    public void payload(ByteBuf payload) {
      var header = new PeerHeader();
      assertTrue(header.read(payload));
      firstSender.complete(header.endpoint());
    }

    @Override
    public void ended(FlowEnd reason) {
      end.complete(reason);
    }
  }

  /// Returns a COMPRESSION_ASSIGN capsule that maps the context ID to `peer`.
  private static BindCapsule assign(long contextId, String peer) {
    return new BindCapsule.Assign(contextId, Optional.of(Endpoint.parse(peer)));
  }

  @Test
  void theOtherIpVersionAndContextsBeyondTheLimitAreDeclined() throws Exception {
    var port = new BoundPort();
    port.send(assign(4, "[::1]:9"));
    port.await(new BindCapsule.Close(4));
    // The proxy accepts 1,024 compressed contexts, so ID 2,052 is the last accepted and 2,054 is
    // declined.
    for (int i = 1; i <= 1_025; i++) {
      port.send(assign(4 + 2L * i, "127.0.0.9:" + i));
    }
    port.await(new BindCapsule.Ack(2_052));
    port.await(new BindCapsule.Close(2_054));
    assertFalse(port.end.isDone());
  }

  @Test
  void closingContextZeroIsMalformed() throws Exception {
    var port = new BoundPort();
    port.send(new BindCapsule.Close(0));
    assertEquals(FlowEnd.Kind.ABORTED, MasqueLab.await(port.end).kind());
  }

  /// The proxy must close the tunnel of a client that keeps registering contexts without reading
  /// the proxy's responses.
  @Test
  void unreadResponsesAreBounded() throws Exception {
    var port = new BoundPort();
    port.runOnEventLoop(openFlow -> openFlow.stream().setReading(false));
    var contextId = new AtomicLong(1L << 40);
    MasqueLab.await(
        "the proxy to close the tunnel",
        () -> {
          port.runOnEventLoop(
              openFlow -> {
                if (openFlow.stream().isWritable()) {
                  ByteBuf batch = Unpooled.buffer();
                  for (int i = 0; i < 1_000; i++) {
                    ByteBuf encodedCapsule =
                        assign(contextId.addAndGet(2), "127.0.0.8:9").encode(batch.alloc());
                    batch.writeBytes(encodedCapsule);
                    encodedCapsule.release();
                  }
                  openFlow.stream().write(batch);
                }
              });
          return !lab.accessLog.isEmpty();
        });
    assertTrue(lab.accessLog.remove().end().contains("unread responses"));
  }

  @Test
  void clientsReachEachOtherByTheirPublicAddresses() throws Exception {
    var first = new BoundPort();
    var second = new BoundPort();
    Endpoint destination = second.publicAddress.join();
    ByteBuf datagram = Unpooled.buffer();
    PeerHeader.write(datagram, destination.high(), destination.low(), destination.port());
    first.runOnEventLoop(openFlow -> openFlow.send(datagram.writeInt(7)));
    assertEquals(first.publicAddress.join(), MasqueLab.await(second.firstSender));

    // Closing context 0 is a protocol error, which makes the proxy close the first port.
    first.send(new BindCapsule.Close(0));
    MasqueLab.await("the sender's tunnel to end", () -> !lab.accessLog.isEmpty());
    MasqueLab.await(
        "the proxy to count one datagram sent by the closed port and one received by the open port",
        () -> {
          var traffic =
              TrafficCounters.sumOf(
                  proxy.sockets().all().stream().map(LoopSockets::targetTraffic).toList());
          return traffic.sent() == 1 && traffic.received() == 1;
        });
  }
}
