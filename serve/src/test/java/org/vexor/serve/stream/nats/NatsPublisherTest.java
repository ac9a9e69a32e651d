package org.vexor.serve.stream.nats;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;
import org.vexor.serve.stream.history.StreamEvent;
import org.vexor.solana.Hash;

/// Tests the warning about a slot that cannot be published.
final class NatsPublisherTest {
  @Test
  void suggestsALedgerOnlyIfThereIsNone() throws Exception {
    String warning = "NATS: cannot publish slot 7: batches are missing";
    assertEquals(
        List.of(warning + "; use --ledger to republish them"),
        warningsForMissingBatch(Optional.empty()));
    assertEquals(List.of(warning), warningsForMissingBatch(Optional.of(_ -> {})));
  }

  private static List<String> warningsForMissingBatch(Optional<LongConsumer> rewindReplay)
      throws Exception {
    Hash blockhash = Hash.of(new byte[32]);
    var completed =
        new StreamEvent.Completed(
            7, 0, 6, Optional.empty(), blockhash, 1, 1, 0, 0, Optional.empty(), true, 7);
    List<String> warnings = new ArrayList<>();
    Logger logger = Logger.getLogger(NatsPublisher.class.getName());
    logger.setFilter(logRecord -> !warnings.add(logRecord.getMessage()));
    try {
      new NatsPublisher(new AcceptingBroker(), "test", rewindReplay, -1, -1)
          .publish(new NatsEvent.Live(completed));
    } finally {
      logger.setFilter(null);
    }
    return warnings;
  }

  /// Acknowledges every message, and stores none.
  private static final class AcceptingBroker implements Broker {
    private long sequence;

    @Override
    public void connect() {}

    @Override
    public List<Ack> publish(List<Message> messages) {
      return messages.stream().<Ack>map(_ -> new Ack.Stored(++sequence, false)).toList();
    }

    @Override
    public long lastSequence() {
      return sequence;
    }

    @Override
    public Optional<String> idAt(long sequence) {
      return Optional.empty();
    }

    @Override
    public Optional<String> lastHeader(String subject, String name) {
      return Optional.empty();
    }

    @Override
    public void disconnect() {}
  }
}
