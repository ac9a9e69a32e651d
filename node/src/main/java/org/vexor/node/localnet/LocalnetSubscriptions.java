package org.vexor.node.localnet;

import java.util.Optional;
import org.vexor.localnet.Localnet;
import org.vexor.localnet.chain.ChainView;
import org.vexor.localnet.chain.RecentBlocks;
import org.vexor.serve.rpc.SlotNotification;
import org.vexor.serve.rpc.Subscribers;
import org.vexor.serve.rpc.SubscriptionSource;
import org.vexor.serve.rpc.TransactionStatus;
import org.vexor.solana.Signature;

/// Serves slot and signature subscriptions from the state of the first node of a localnet.
public final class LocalnetSubscriptions implements SubscriptionSource {
  private final ChainView chainView;
  private final TransactionMethods transactions;

  public LocalnetSubscriptions(Localnet localnet) {
    chainView = localnet.view();
    transactions = new TransactionMethods(localnet);
  }

  @Override
  public Optional<TransactionStatus> cachedStatus(Signature signature) {
    return transactions.status(signature);
  }

  @Override
  public void attach(Subscribers subscribers) {
    chainView.onBlock(
        block -> {
          subscribers.onReceived(block.slot(), block.transactions());
          publish(subscribers);
        });
    chainView.onFinal(() -> publish(subscribers));
  }

  private void publish(Subscribers subscribers) {
    RecentBlocks.Block latest = chainView.blocks().latest();
    subscribers.onSlot(
        new SlotNotification(latest.slot(), latest.parent(), chainView.rootedSlot()));
    subscribers.pollSignatures();
  }
}
