package org.vexor.runtime;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.agrona.concurrent.Agent;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.ForwardingEngine;
import org.vexor.packet.PacketEngine;
import org.vexor.runtime.status.ConfigException;
import org.vexor.turbine.fec.ShredSink;
import org.vexor.turbine.retransmit.RetransmitQueue;
import org.vexor.turbine.tvu.TvuReceiver;

/// Decides on which thread and engine the retransmit and forward senders run. A NIC queue has one
/// AF_XDP socket, which a single thread owns, so with AF_XDP they run on the first receive thread.
/// On other backends each has its own engine and, unless its work is light, its own thread.
final class ShredSenders {
  private final List<Agent> hosted = new ArrayList<>();

  /// The engine to wake when another thread queues a shred for a hosted sender.
  private Optional<PacketEngine> engineToWake = Optional.empty();

  /// A view of the TVU's engine through which a sender can open ports, but cannot drive or close
  /// the engine.
  private static final class BorrowedEngine extends ForwardingEngine {
    private BorrowedEngine(PacketEngine engine) {
      super(engine);
    }

    @Override
    public int doWork() {
      return 0;
    }

    @Override
    public void close() {}
  }

  /// Returns a sink that adds shreds to `queue`, and wakes the receive thread if it hosts a sender.
  ShredSink sink(RetransmitQueue queue) {
    return queue.and((_, _, _) -> engineToWake.ifPresent(PacketEngine::wakeup));
  }

  /// The engine for a role; pass it to [#schedule].
  PacketEngine engine(NodeContext node, TvuReceiver receiver, String role) throws ConfigException {
    PacketEngine tvu = receiver.engine();
    // On a bond, the kernel sends, which would only take time from the TVU's thread.
    return tvu.report().device().filter(device -> !device.driver().equals("bonding")).isPresent()
            && node.environment().isDirect(role)
        ? new BorrowedEngine(tvu)
        : node.environment().engine(role, EngineOptions.ETHERNET);
  }

  /// Schedules a sender on the first receive thread, or on its own.
  ///
  /// @param isLight whether sending a shred costs less than waking another thread for it; such a
  ///   sender runs on the TVU's thread if there is only one
  void schedule(
      NodeContext node,
      TvuReceiver receiver,
      Agent sender,
      PacketEngine engine,
      RetransmitQueue queue,
      boolean isLight) {
    boolean isSingleThreaded = receiver.stages().size() == 1;
    if (engine instanceof BorrowedEngine || (isLight && isSingleThreaded)) {
      hosted.add(sender);
      engineToWake = isSingleThreaded ? Optional.empty() : Optional.of(engine);
    } else {
      node.supervisor().add(SenderIdle.worker(sender, queue));
    }
  }

  /// Adds the hosted senders to the duty cycle of the first receive stage. While that has work,
  /// they get at most half of the time.
  Agent host(Agent receive, LongSupplier clockNs) {
    return new Agent() {
      private long dueNs = clockNs.getAsLong();

      @Override
      public int doWork() throws Exception {
        int work = receive.doWork();
        if (hosted.isEmpty()) {
          return work;
        }
        long startNs = clockNs.getAsLong();
        if (work == 0 || startNs - dueNs >= 0) {
          for (int i = 0; i < hosted.size(); i++) {
            work += hosted.get(i).doWork();
          }
          long endNs = clockNs.getAsLong();
          dueNs = endNs + (endNs - startNs);
        }
        return work;
      }

      @Override
      public String roleName() {
        return receive.roleName();
      }

      @Override
      public void onClose() {
        hosted.forEach(Agent::onClose);
        receive.onClose();
      }
    };
  }
}
