package org.vexor.masque.ip;

import io.netty.buffer.ByteBuf;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.vexor.masque.http.FlowCounters;
import org.vexor.masque.http.FlowEnd;
import org.vexor.masque.http.RequestStream;

/// One end of an IP tunnel that sends arbitrary capsules and packets, and records what it receives.
class RawIpEnd implements IpFlowHandler {
  private static final int TIMEOUT_SECONDS = 20;

  final CompletableFuture<IpFlow> flow = new CompletableFuture<>();
  private final BlockingQueue<IpCapsule> capsules = new LinkedBlockingQueue<>();
  private final BlockingQueue<ByteBuf> packets = new LinkedBlockingQueue<>();
  final CompletableFuture<FlowEnd> end = new CompletableFuture<>();

  final IpFlow open(RequestStream stream) {
    var ipFlow = new IpFlow(stream, this, new FlowCounters());
    ipFlow.packets().open();
    flow.complete(ipFlow);
    return ipFlow;
  }

  /// Waits until the tunnel is open, and schedules `task` on its event loop.
  final void run(Consumer<IpFlow> task) {
    IpFlow ipFlow = flow.orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
    ipFlow.packets().stream().eventLoop().execute(() -> task.accept(ipFlow));
  }

  final void send(IpCapsule capsule) {
    run(ipFlow -> ipFlow.send(capsule));
  }

  final void send(ByteBuf packet) {
    run(
        ipFlow -> {
          ipFlow.packets().send(packet);
          ipFlow.packets().flush();
        });
  }

  /// Waits for the peer's next address or route capsule.
  final IpCapsule capsule() throws InterruptedException {
    return next(capsules);
  }

  /// Waits for the peer's next packet.
  final ByteBuf packet() throws InterruptedException {
    return next(packets);
  }

  static <T> T next(BlockingQueue<T> queue) throws InterruptedException {
    T next = queue.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    if (next == null) {
      throw new AssertionError("nothing was received");
    }
    return next;
  }

  @Override
  public final void capsule(IpCapsule capsule) {
    capsules.add(capsule);
  }

  @Override
  public final void payload(ByteBuf payload) {
    packets.add(payload.copy());
  }

  @Override
  public final void ended(FlowEnd reason) {
    end.complete(reason);
  }
}
