package org.vexor.serve.rpc.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.vexor.serve.rpc.SubscriptionSource.StaleResponseException;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.solana.rpc.SignatureStatus;
import org.vexor.tpu.leader.SlotEstimate;
import org.vexor.tpu.leader.SlotEstimate.Basis;

final class ProxySubscriptionsTest {
  private static final ClusterRpc.Statuses ABSENT_AT_1000 =
      new ClusterRpc.Statuses(1_000, List.of(Optional.empty()));

  private static Optional<SlotEstimate> clusterAt(long slot, Basis basis) {
    return Optional.of(new SlotEstimate(slot, slot, slot, basis, 0));
  }

  @Test
  void aLaggingRpcNodeDoesNotShowThatASignatureIsAbsent() {
    IOException failure =
        assertThrows(
            IOException.class,
            () ->
                ProxySubscriptions.requireCurrent(ABSENT_AT_1000, clusterAt(1_033, Basis.SHREDS)));
    assertEquals("the RPC node that responded is 33 slots behind", failure.getMessage());
  }

  @Test
  void anAbsenceCountsUnlessTheLagIsKnown() throws IOException {
    for (Optional<SlotEstimate> clusterSlot :
        List.of(
            clusterAt(1_032, Basis.SHREDS),
            clusterAt(2_000, Basis.COASTING),
            Optional.<SlotEstimate>empty())) {
      assertEquals(
          List.of(Optional.empty()),
          ProxySubscriptions.requireCurrent(ABSENT_AT_1000, clusterSlot));
    }
  }

  @Test
  void aStatusDoesNotMakeTheRestOfAStaleResponseCurrent() {
    var status = new SignatureStatus(990, Optional.empty(), "confirmed", 1);
    var response = new ClusterRpc.Statuses(1_000, List.of(Optional.of(status), Optional.empty()));
    var statuses =
        assertThrows(
                StaleResponseException.class,
                () -> ProxySubscriptions.requireCurrent(response, clusterAt(2_000, Basis.SHREDS)))
            .statuses();
    assertEquals(990, statuses.getFirst().orElseThrow().slot());
  }
}
