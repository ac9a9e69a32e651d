package org.vexor.masque.bind.proxy;

import io.netty.buffer.ByteBuf;
import java.net.Inet4Address;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import org.agrona.collections.Long2ObjectHashMap;
import org.jspecify.annotations.Nullable;
import org.vexor.masque.bind.BindCapsule;
import org.vexor.masque.bind.BoundRequest;
import org.vexor.masque.bind.PeerHeader;
import org.vexor.masque.http.FlowCounters;
import org.vexor.masque.http.FlowEnd;
import org.vexor.masque.http.ServerStream;
import org.vexor.masque.http.StreamError;
import org.vexor.masque.http.StreamListener;
import org.vexor.masque.http.UdpFlow;
import org.vexor.masque.http.UdpFlowHandler;
import org.vexor.masque.proxy.outbound.PublicPort;
import org.vexor.masque.proxy.request.Refusal;
import org.vexor.masque.proxy.request.RefusalReason;
import org.vexor.masque.proxy.tunnel.PeerFilter;
import org.vexor.masque.proxy.tunnel.Session;
import org.vexor.masque.proxy.tunnel.TunnelDrop;
import org.vexor.packet.Endpoint;

/// The proxy's side of one bound UDP request: relays datagrams between the client's request stream
/// and a public UDP port. Confined to the stream's event loop.
///
/// Each datagram on the stream belongs to a context that the client registered. A compressed
/// context stands for one remote peer. In the uncompressed context, each datagram names its peer in
/// a [PeerHeader].
final class BindSession implements UdpFlowHandler, PublicPort.Listener {
  /// The maximum number of compressed contexts.
  private static final int MAX_CONTEXTS = 1_024;

  /// The maximum number of responses to COMPRESSION_ASSIGN that may be queued while the stream is
  /// not writable.
  private static final int MAX_BLOCKED_RESPONSES = 1_024;

  /// The maximum number of cached access control decisions.
  private static final int MAX_CACHED_DECISIONS = 4_096;

  private static final long NO_CONTEXT = -1;

  private final BoundUdpHandler boundUdpHandler;
  private final ServerStream stream;
  private final Session session;
  private final PeerFilter peerFilter;
  private final boolean isBehindNat;
  private final BindAddress bindAddress;
  private final UdpFlow flow;
  private final PeerHeader header = new PeerHeader();
  private final Long2ObjectHashMap<Endpoint> peersByContext = new Long2ObjectHashMap<>();
  private final Map<Endpoint, Long> contextsByPeer = new HashMap<>();
  private int blockedResponses;

  /// The ID of the uncompressed context, or [#NO_CONTEXT] if none is registered.
  private long uncompressedContext = NO_CONTEXT;

  private Optional<PublicPort> port = Optional.empty();
  private boolean isClosed;

  BindSession(BoundUdpHandler boundUdpHandler, ServerStream stream, Session session) {
    this.boundUdpHandler = boundUdpHandler;
    this.stream = stream;
    this.session = session;
    this.peerFilter = new PeerFilter(session, MAX_CACHED_DECISIONS);
    this.bindAddress = boundUdpHandler.addressAllocator().acquire(session.owner());
    this.isBehindNat = !bindAddress.local().equals(bindAddress.advertised());
    this.flow =
        new UdpFlow(
            stream, this, new FlowCounters(boundUdpHandler.sockets().flows(stream.eventLoop())));
  }

  StreamListener listener() {
    return flow;
  }

  /// Binds the public port, and then accepts the request, or refuses it if binding failed.
  void begin() {
    if (isClosed) {
      return;
    }
    var _ =
        boundUdpHandler
            .openPort(stream.eventLoop(), bindAddress.local(), this)
            .whenComplete(
                (openedPort, failure) -> {
                  if (openedPort == null) {
                    Throwable cause =
                        failure instanceof CompletionException ? failure.getCause() : failure;
                    refuse(String.valueOf(Objects.requireNonNullElse(cause, failure).getMessage()));
                  } else if (isClosed) {
                    openedPort.close();
                  } else {
                    onPortOpened(openedPort);
                  }
                });
  }

  private void refuse(String reason) {
    if (!isClosed) {
      System.getLogger(BindSession.class.getName())
          .log(
              System.Logger.Level.WARNING,
              "cannot bind a port on " + bindAddress.local() + ": " + reason);
      session.refuse(Refusal.of(RefusalReason.NO_SOCKET, "the proxy cannot bind a port"));
      flow.close();
    }
  }

  private void onPortOpened(PublicPort openedPort) {
    port = Optional.of(openedPort);
    Endpoint advertised = Endpoint.of(bindAddress.advertised(), openedPort.local().port());
    boundUdpHandler.add(openedPort.local(), advertised);
    session.assigned(List.of(advertised.toString()));
    session.granted();
    stream.respond(BoundRequest.granted(List.of(advertised)), false);
    flow.open();
  }

  @Override
  public boolean wantsCapsule(long type) {
    return BindCapsule.isBindType(type);
  }

  @Override
  public boolean capsule(long type, ByteBuf value) {
    Optional<BindCapsule> capsule = BindCapsule.read(type, value);
    return capsule.isPresent()
        && switch (capsule.get()) {
          case BindCapsule.Assign assign -> assign(assign);
          // The proxy never registers a context, so an acknowledgement is a protocol error.
          case BindCapsule.Ack _ -> false;
          case BindCapsule.Close close -> {
            closeContext(close.context());
            // Context ID 0 is reserved, so closing it is a protocol error.
            yield close.context() != 0;
          }
        };
  }

  /// Handles COMPRESSION_ASSIGN by accepting or rejecting the context.
  ///
  /// @return false if the capsule violates the protocol or the stream was aborted
  private boolean assign(BindCapsule.Assign request) {
    long context = request.context();
    // A client allocates even context IDs, and 0 is reserved (RFC 9298 §4).
    boolean isClientAllocated = context != 0 && (context & 1) == 0;
    boolean isIdInUse = context == uncompressedContext || peersByContext.containsKey(context);
    boolean isDuplicate =
        request.peer().map(contextsByPeer::containsKey).orElse(uncompressedContext != NO_CONTEXT);
    if (!isClientAllocated || isIdInUse || isDuplicate) {
      return false;
    }
    blockedResponses = stream.isWritable() ? 0 : blockedResponses + 1;
    if (blockedResponses > MAX_BLOCKED_RESPONSES) {
      flow.abort(StreamError.EXCESSIVE_LOAD, "too many unread responses to COMPRESSION_ASSIGN");
      return false;
    }
    boolean isAllowed =
        request.peer().isEmpty()
            || (peersByContext.size() < MAX_CONTEXTS
                && destinationFor(request.peer().get()) != null);
    if (isAllowed) {
      request
          .peer()
          .ifPresentOrElse(
              peer -> {
                peersByContext.put(context, peer);
                contextsByPeer.put(peer, context);
              },
              () -> uncompressedContext = context);
    }
    BindCapsule response =
        isAllowed ? new BindCapsule.Ack(context) : new BindCapsule.Close(context);
    stream.write(response.encode(stream.allocator()));
    stream.flush();
    return true;
  }

  private void closeContext(long context) {
    if (context == uncompressedContext) {
      uncompressedContext = NO_CONTEXT;
    }
    Endpoint peer = peersByContext.remove(context);
    if (peer != null) {
      contextsByPeer.remove(peer);
    }
  }

  /// Returns the address to which datagrams for `peer` are sent: the local address if `peer` is a
  /// bound port of this proxy, and otherwise `peer` itself. Returns null if the peer has port 0, is
  /// denied by access control, or has a different IP version than this session's port.
  private @Nullable Endpoint destinationFor(Endpoint peer) {
    if (peer.port() == 0 || peer.isIpv4() != (bindAddress.local() instanceof Inet4Address)) {
      return null;
    }
    Endpoint localEndpoint = boundUdpHandler.localEndpointOf(peer);
    if (localEndpoint != null) {
      return localEndpoint;
    }
    return peerFilter.allows(peer.high(), peer.low(), peer.port(), System.nanoTime()) ? peer : null;
  }

  /// Aborts the stream. This method receives datagrams with context ID 0, which is reserved for a
  /// tunnel's fixed target, and bound UDP has no such target.
  @Override
  public void payload(ByteBuf payload) {
    flow.abort(StreamError.MESSAGE, "a datagram with context ID 0 on a tunnel without a target");
  }

  /// Sends a client's datagram to the peer that its context identifies, or counts it as dropped.
  ///
  /// @return false if the context is unknown or the datagram's [PeerHeader] is malformed
  @Override
  public boolean payload(long context, ByteBuf payload) {
    Endpoint peer = context == uncompressedContext ? null : peersByContext.get(context);
    if (peer == null && (context != uncompressedContext || !header.read(payload))) {
      return false;
    }
    Endpoint destination = destinationFor(peer == null ? header.endpoint() : peer);
    if (port.isEmpty()) {
      session.dropped(TunnelDrop.EARLY_FULL);
    } else if (destination == null) {
      session.dropped(TunnelDrop.PROHIBITED);
    } else if (!peerFilter.maySend(destination.high(), destination.low())) {
      session.dropped(TunnelDrop.UNANSWERED);
    } else if (!session.withinRate(payload.readableBytes())) {
      session.dropped(TunnelDrop.RATE);
    } else {
      port.get().send(payload, destination);
    }
    return true;
  }

  @Override
  public void payloadsRead() {
    port.ifPresent(PublicPort::flush);
  }

  /// Relays a peer's datagram to the client. The datagram is dropped if no context covers the peer
  /// or the rate limit is exceeded.
  ///
  /// @param packet a [PeerHeader] with the sender's address, followed by the payload
  @Override
  public void received(ByteBuf packet) {
    int headerIndex = packet.readerIndex();
    if (isClosed || !header.read(packet)) {
      return;
    }
    peerFilter.received(header.high(), header.low());
    // If the sender is another bound port of this proxy, report its public address.
    Endpoint publicSender =
        isBehindNat ? boundUdpHandler.publicEndpointOf(header.endpoint()) : null;
    Long context =
        contextsByPeer.isEmpty()
            ? null
            : contextsByPeer.get(publicSender == null ? header.endpoint() : publicSender);
    if (context == null && uncompressedContext == NO_CONTEXT) {
      session.dropped(TunnelDrop.NO_CONTEXT);
    } else if (!session.withinRate(packet.readableBytes())) {
      session.dropped(TunnelDrop.RATE);
    } else if (context != null) {
      UdpFlow.Sent _ = flow.send(context, packet);
    } else if (publicSender == null) {
      UdpFlow.Sent _ = flow.send(uncompressedContext, packet.readerIndex(headerIndex));
    } else {
      ByteBuf copy = stream.allocator().directBuffer(PeerHeader.MAX_BYTES + packet.readableBytes());
      PeerHeader.write(copy, publicSender.high(), publicSender.low(), publicSender.port());
      UdpFlow.Sent _ = flow.send(uncompressedContext, copy.writeBytes(packet));
      boolean _ = copy.release();
    }
  }

  @Override
  public void batchRead() {
    flow.flush();
  }

  @Override
  public void ended(FlowEnd end) {
    isClosed = true;
    port.ifPresent(
        openPort -> {
          boundUdpHandler.remove(openPort.local());
          openPort.close();
        });
    boundUdpHandler.addressAllocator().release(session.owner());
    session.end(end.toString(), flow.counters().receivedBytes(), flow.counters().sentBytes());
  }
}
