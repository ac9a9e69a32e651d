package org.vexor.serve.rpc;

import java.io.IOException;
import java.util.List;
import org.vexor.solana.Signature;

/// The WebSocket subscribers, as an [RpcSource] notifies them. Thread-safe.
public interface Subscribers {
  /// Notifies `slotSubscribe`, unless a higher slot was reported before. Does not block.
  void onSlot(SlotNotification slot);

  /// Whether any client has subscribed to slots.
  boolean wantSlots();

  /// Sends `receivedSignature` for the transactions of a block that has not been executed here, to
  /// the subscriptions with `enableReceivedNotification`. Does not block.
  void onReceived(long slot, List<Signature> signatures);

  /// Fetches the statuses of subscribed signatures with [RpcSource#statuses], in batches, and
  /// notifies those that have reached their commitment.
  void pollSignatures() throws IOException;
}
