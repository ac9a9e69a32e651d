package org.vexor.tpu.send;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import org.vexor.solana.Signature;
import org.vexor.testkit.Await;

final class PendingTableTest {
  @Test
  void rejectsADuplicateWhileTheOriginalEnds() throws Exception {
    var table = new PendingTable(10, SendListener.NONE);
    var request = SendRequest.of(Signature.of(new byte[Signature.LENGTH]), new byte[200], 1);
    var original = new PendingTransaction(request, 0, false);
    assertEquals(Submission.ACCEPTED, table.add(original));
    var stopReason = new Thread(() -> table.end(original, StopReason.LANDED));
    var recentSignatures = PendingTable.class.getDeclaredField("recentSignatures");
    recentSignatures.setAccessible(true);
    // Holding this monitor stops the other thread just before it records the signature.
    synchronized (recentSignatures.get(table)) {
      stopReason.start();
      Await.until(() -> stopReason.getState() == Thread.State.BLOCKED);
      assertEquals(Submission.DUPLICATE, table.add(new PendingTransaction(request, 0, false)));
    }
    stopReason.join();
    assertEquals(Submission.DUPLICATE, table.add(new PendingTransaction(request, 0, false)));
    assertEquals(0, table.size());
  }
}
