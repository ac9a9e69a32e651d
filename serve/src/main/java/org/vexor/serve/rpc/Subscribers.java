package org.vexor.serve.rpc;

import java.io.IOException;
import java.util.List;
import org.vexor.solana.Signature;

/// The interface through which a [SubscriptionSource] notifies the WebSocket subscribers.
/// Thread-safe.
public interface Subscribers {
  /// Notifies the `slotSubscribe` subscriptions, unless this slot or a higher one was reported
  /// before. Does not block.
  void onSlot(SlotNotification slot);

  /// Whether any client has subscribed to slots.
  boolean hasSlotSubscriptions();

  /// Reports the transactions of a block that has been received, but not executed. Each
  /// subscription to one of these signatures that has set `enableReceivedNotification` is sent a
  /// `receivedSignature` notification. Does not block.
  void onReceived(long slot, List<Signature> signatures);

  /// Fetches the statuses of subscribed signatures with [SubscriptionSource#currentStatuses], and
  /// notifies each subscription whose transaction has reached the requested commitment. If there
  /// are very many subscriptions, one call covers only some of them, and the next call continues
  /// with the others. Blocks during the fetch.
  void pollSignatures() throws IOException;
}
