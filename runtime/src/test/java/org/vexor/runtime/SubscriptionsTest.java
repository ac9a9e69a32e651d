package org.vexor.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.vexor.solana.Hash;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.solana.transaction.TransactionView;
import org.vexor.turbine.block.BlockChecks;
import org.vexor.turbine.block.BlockListener;
import org.vexor.turbine.block.DecodeQueue;
import org.vexor.turbine.block.TransactionVisitor;

final class SubscriptionsTest {
  private record Subscriber(String name, List<String> calls)
      implements NodeListener, TransactionVisitor {
    @Override
    public void replaced(BlockRef by) {
      calls.add(name);
    }

    @Override
    public void transaction(TransactionView transaction) {}
  }

  private final List<String> calls = new ArrayList<>();
  private final Subscriptions subscriptions = new Subscriptions();

  private BlockListener listenerWithVisitor(boolean isOnDecoder) {
    var decoded = new Subscriber("decoded", calls);
    var blocks = new Subscriber("blocks", calls);
    subscriptions.decodedBlocks(decoded);
    subscriptions.blocks(blocks);
    subscriptions.transactions(isOnDecoder ? decoded : blocks);
    BlockListener listener =
        subscriptions.blockListener(
            BlockChecks.NONE, new Subscriber("formats", calls), new Subscriber("finality", calls));
    listener.replaced(new BlockRef(1, Hash.ZERO));
    assertEquals(List.of("formats", "decoded", "blocks", "finality"), calls);
    return listener;
  }

  @Test
  void aVisitorThatSubscribesToDecodedBlocksRunsOnTheDecodingThread() {
    assertInstanceOf(DecodeQueue.class, listenerWithVisitor(true));
  }

  @Test
  void anyOtherVisitorStaysOnTheThreadOfTheBlockListeners() {
    assertFalse(listenerWithVisitor(false) instanceof DecodeQueue);
  }
}
