package org.vexor.runtime;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.DatagramSocket;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.vexor.packet.Endpoint;
import org.vexor.runtime.finality.ChainListener;
import org.vexor.runtime.supervisor.Worker;
import org.vexor.testkit.Await;
import org.vexor.testkit.Concurrently;
import org.vexor.turbine.store.ChainEntry;

final class NodeCloseTest {
  @Test
  void everyCallerOfCloseWaitsUntilThePortIsFree() throws Exception {
    var node = VexorNode.start(VexorNodeTest.config().build());
    Endpoint tvu = node.context().receiver().port().localEndpoint();
    Concurrently.run(
        3,
        _ -> {
          Thread.currentThread().interrupt();
          node.close();
          assertTrue(Thread.interrupted());
          synchronized (this) {
            assertDoesNotThrow(() -> new DatagramSocket(tvu.toSocketAddress()).close());
          }
        });
  }

  @Test
  void noListenerIsCalledAfterOneHasClosedTheNode() throws Exception {
    var node = VexorNode.startEmbedded(VexorNodeTest.config().build());
    List<ChainEntry> received = new ArrayList<>();
    var listener =
        ChainListener.of(
            entry -> {
              received.add(entry);
              node.close();
            });
    var gap = new ChainEntry.Gap(1, 2, ChainEntry.Reason.UNAVAILABLE);
    node.context().subscriptions().chainListener(List.of(listener, listener)).gap(gap);
    assertEquals(List.of(gap), received);
  }

  @Test
  void closeWaitsForADutyCycleThatSeesNoInterrupt() throws Exception {
    var node = VexorNode.startEmbedded(VexorNodeTest.config().build());
    Thread closer = Thread.ofPlatform().unstarted(node::close);
    node.context()
        .supervisor()
        .add(
            Worker.parking(
                Worker.agent(
                    "slow",
                    () -> {
                      assertFalse(Thread.currentThread().isInterrupted());
                      closer.start();
                      Await.until(
                          () ->
                              closer.getState() == Thread.State.TIMED_WAITING || !closer.isAlive());
                      assertTrue(node.context().health().isRunning);
                      return 0;
                    }),
                () -> {}));
    Thread.currentThread().interrupt();
    node.doWork();
    assertTrue(Thread.interrupted());
    node.termination().get();
  }
}
