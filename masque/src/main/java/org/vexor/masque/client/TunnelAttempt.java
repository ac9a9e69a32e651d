package org.vexor.masque.client;

import io.netty.buffer.ByteBuf;
import io.netty.channel.EventLoop;
import java.util.List;
import java.util.Optional;
import org.vexor.masque.bind.BindCapsule;
import org.vexor.masque.bind.BoundRequest;
import org.vexor.masque.client.Reopenable.Outcome;
import org.vexor.masque.http.FlowEnd;
import org.vexor.masque.http.RequestFailure;
import org.vexor.masque.http.RequestStream;
import org.vexor.masque.http.ResponseHead;
import org.vexor.masque.http.StreamError;
import org.vexor.masque.http.StreamListener;
import org.vexor.masque.http.UdpFlow;
import org.vexor.masque.http.UdpFlowHandler;
import org.vexor.packet.Endpoint;

/// One attempt to open a [ManagedTunnel]: handles the proxy's response to the request, and then the
/// events of the resulting [UdpFlow]. Confined to the stream's event loop, except for [#isOpen] and
/// [#move].
final class TunnelAttempt implements MovableRequest, UdpFlowHandler {
  private final ManagedTunnel tunnel;
  private final Outcome outcome;
  private Optional<UdpFlow> currentFlow = Optional.empty();
  private List<Endpoint> publicAddresses = List.of();
  private boolean wasActivated;
  private volatile boolean isOpen;

  TunnelAttempt(ManagedTunnel tunnel, Outcome outcome) {
    this.tunnel = tunnel;
    this.outcome = outcome;
  }

  @Override
  public StreamListener response(RequestStream stream, ResponseHead head) {
    var flow = new UdpFlow(stream, this, tunnel.flowCounters());
    publicAddresses = BoundRequest.publicAddresses(head);
    boolean lacksPublicAddress = tunnel.isBound() && publicAddresses.isEmpty();
    if (!head.isSuccess() || head.capsuleProtocolError().isPresent() || lacksPublicAddress) {
      outcome.refused(head);
      flow.abort(StreamError.CANCELLED, "refused");
      return flow;
    }
    currentFlow = Optional.of(flow);
    isOpen = true;
    Optional<UdpFlow> previousFlow = tunnel.activeFlow();
    if (previousFlow.isEmpty()) {
      activate(flow, head);
    } else {
      replaceFlow(previousFlow.get(), flow, head);
    }
    return flow;
  }

  /// Migrates the tunnel: deactivates and closes `previousFlow` on its event loop, and then
  /// activates `flow` on the event loop of `flow`.
  private void replaceFlow(UdpFlow previousFlow, UdpFlow flow, ResponseHead head) {
    EventLoop loop = flow.stream().eventLoop();
    previousFlow.stream()
        .eventLoop()
        .execute(
            () -> {
              boolean _ = tunnel.deactivate(previousFlow);
              previousFlow.close();
              loop.execute(() -> activate(flow, head));
            });
  }

  private void activate(UdpFlow flow, ResponseHead head) {
    if (tunnel.isClosed()) {
      flow.close();
      return;
    }
    if (!flow.isOpen()) {
      outcome.lost(new FlowEnd(FlowEnd.Kind.FINISHED, 0, ""));
      return;
    }
    wasActivated = true;
    if (tunnel.isBound()) {
      tunnel.publicAddresses(publicAddresses);
      BoundRequest.begin(flow);
    }
    tunnel.activate(
        flow,
        new TunnelState.Open(flow.stream().version(), flow.usesDatagrams(), head.proxyStatus()));
    flow.open();
    outcome.opened();
    if (tunnel.isClosed()) {
      flow.close();
    }
  }

  @Override
  public void failed(RequestFailure failure) {
    outcome.failed(failure);
  }

  @Override
  public boolean isOpen() {
    return isOpen;
  }

  /// Starts another attempt. This one carries the tunnel until that has succeeded.
  @Override
  public void move(String reason) {
    outcome.move();
  }

  @Override
  public void payload(ByteBuf payload) {
    tunnel.listener().payload(tunnel, payload);
  }

  @Override
  public boolean wantsCapsule(long type) {
    return tunnel.isBound() && BindCapsule.isBindType(type);
  }

  @Override
  public boolean capsule(long type, ByteBuf value) {
    return currentFlow.isEmpty() || BoundRequest.received(currentFlow.get(), type, value);
  }

  @Override
  public void payloadsRead() {
    tunnel.listener().payloadsRead(tunnel);
  }

  @Override
  public void maxPayloadChanged() {
    currentFlow.ifPresent(tunnel::maxPayloadChanged);
  }

  @Override
  public void ended(FlowEnd end) {
    isOpen = false;
    boolean wasActive = currentFlow.isPresent() && tunnel.deactivate(currentFlow.get());
    if (wasActivated && wasActive && !tunnel.isClosed()) {
      outcome.lost(end);
    }
  }
}
