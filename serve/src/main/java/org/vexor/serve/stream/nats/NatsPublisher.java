package org.vexor.serve.stream.nats;

import io.nats.client.Message;
import io.nats.client.impl.Headers;
import io.nats.client.impl.NatsMessage;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.CRC32C;
import org.vexor.runtime.io.FileFailure;
import org.vexor.serve.stream.history.StreamBlock;
import org.vexor.solana.Hash;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.turbine.store.ChainEntry;
import org.vexor.turbine.store.StoreContent;

/// Turns events into messages. A slot is `complete` or `final` only after the server has
/// acknowledged all its batches. Message ids depend only on the contents, so that the server drops
/// what another node or an earlier attempt has published. Only the counters are thread-safe.
final class NatsPublisher {
  private static final System.Logger LOG = System.getLogger(NatsPublisher.class.getName());

  /// The slot up to which the finalized chain is in the stream.
  private static final String CHECKPOINT = "Vexor-Finalized";

  private static final int WINDOW = 128;
  private static final int HEADER_BYTES = 512;
  private static final int MAX_LOST = 1 << 16;

  /// The ledger is written a little after the stream sees a block.
  private static final Duration LEDGER_LAG = Duration.ofSeconds(1);

  final AtomicLong refilled = new AtomicLong();
  final AtomicLong lostSlots = new AtomicLong();
  final AtomicLong oversized = new AtomicLong();

  private final NatsSession session;
  private final String prefix;
  private final Optional<StoreContent> ledger;
  private final long finalizedAtStart;
  private final ArrayDeque<Message> window = new ArrayDeque<>();
  private final NavigableSet<Long> lost = new TreeSet<>();
  private long checkpoint = -1;
  private boolean isLosing;

  NatsPublisher(NatsSession session, String prefix, Optional<StoreContent> ledger) {
    this.session = session;
    this.prefix = prefix;
    this.ledger = ledger;
    finalizedAtStart =
        ledger.flatMap(store -> store.finality().last()).map(ChainEntry::lastSlot).orElse(-1L);
  }

  /// Publishes the finalized blocks that an earlier run stored but did not publish.
  void catchUp() throws InterruptedException {
    long _ = session.maxMessageBytes(); // connects
    if (finalizedAtStart < 0) {
      return;
    }
    checkpoint =
        session
            .lastHeader(prefix + ".slots", CHECKPOINT)
            .filter(text -> text.matches("[0-9]{1,18}"))
            .map(Long::parseLong)
            .filter(slot -> slot < finalizedAtStart)
            .orElse(finalizedAtStart);
    while (checkpoint < finalizedAtStart) {
      ChainEntry entry = ledger.orElseThrow().finality().from(checkpoint + 1).orElse(null);
      if (entry == null) {
        return;
      }
      if (entry.firstSlot() > checkpoint + 1) {
        gap(
            new ChainEntry.Gap(
                checkpoint + 1, entry.firstSlot() - 1, ChainEntry.Reason.NOT_STORED));
      }
      switch (entry) {
        case ChainEntry.Gap gap -> gap(gap);
        case ChainEntry.Block(BlockRef block, long _) -> {
          publish(
              new NatsEvent.Complete(
                  block.slot(), Optional.of(block.id()), Optional.empty(), true));
          publish(new NatsEvent.Finalized(block.slot(), block.id()));
        }
      }
    }
  }

  void publish(NatsEvent event) throws InterruptedException {
    switch (event) {
      case NatsEvent.Batch batch -> batch(batch);
      case NatsEvent.Voided(long slot, int before, var replacement) ->
          status(slot, "voided", ",\"before_shred\":" + before, replacement);
      case NatsEvent.Complete complete -> complete(complete);
      case NatsEvent.Abandoned(long slot, var replacement) ->
          status(slot, "abandoned", "", replacement);
      case NatsEvent.Replaced(long slot, Hash id) -> {
        lost.remove(slot);
        status(slot, "replaced", blockId(id), Optional.empty());
      }
      case NatsEvent.Finalized(long slot, Hash _) when lost.contains(slot) ->
          gap(new ChainEntry.Gap(slot, slot, ChainEntry.Reason.OVERLOADED));
      case NatsEvent.Finalized(long slot, Hash id) -> {
        checkpoint = slot;
        lost.headSet(slot).clear();
        status(slot, "final", blockId(id), Optional.empty());
      }
      case NatsEvent.Gap(var gap) -> gap(gap);
    }
  }

  private void batch(NatsEvent.Batch batch) throws InterruptedException {
    if (batch.bytes().length + HEADER_BYTES > session.maxMessageBytes()) {
      oversized.incrementAndGet();
      lose(batch.slot(), "a batch exceeds the server's max_payload");
      return;
    }
    var crc = new CRC32C();
    crc.update(batch.bytes());
    var headers =
        new Headers()
            .put("Vexor-Slot", Long.toString(batch.slot()))
            .put("Vexor-Shreds", batch.first() + "-" + batch.last());
    batch.replacement().ifPresent(id -> headers.put("Vexor-Block", id.toString()));
    add(
        "entries",
        "%d:%d:%08x".formatted(batch.slot(), batch.first(), crc.getValue()),
        batch.replacement(),
        headers,
        batch.bytes());
  }

  private void complete(NatsEvent.Complete event) throws InterruptedException {
    if (event.needsRefill()) {
      try {
        refill(event.slot(), event.replacement());
      } catch (IOException e) {
        lose(event.slot(), "cannot read the ledger: " + FileFailure.why(e));
      }
    }
    isLosing = lost.contains(event.slot());
    status(
        event.slot(),
        isLosing ? "abandoned" : "complete",
        isLosing ? "" : event.id().map(NatsPublisher::blockId).orElse(""),
        event.replacement());
  }

  private void refill(long slot, Optional<Hash> replacement)
      throws IOException, InterruptedException {
    if (ledger.isEmpty()) {
      lose(slot, "the buffer overflowed; use --ledger to publish such slots later");
      return;
    }
    Optional<StreamBlock> block = StreamBlock.read(ledger.get(), slot);
    if (block.isEmpty() && !isLosing) {
      Thread.sleep(LEDGER_LAG);
      block = StreamBlock.read(ledger.get(), slot);
    }
    if (block.isEmpty()) {
      lose(slot, "the block is not in the ledger; check --ledger-size");
      return;
    }
    if (block.get().voidBefore() > 0) {
      publish(new NatsEvent.Voided(slot, block.get().voidBefore(), replacement));
    }
    for (StreamBlock.Batch batch : block.get().batches()) {
      batch(
          new NatsEvent.Batch(
              slot, batch.firstShred(), batch.lastShred(), batch.bytes(), replacement));
    }
    refilled.incrementAndGet();
  }

  private void lose(long slot, String why) {
    if (!isLosing) {
      LOG.log(Level.WARNING, "NATS: losing slots from " + slot + " on: " + why);
      isLosing = true;
    }
    lostSlots.addAndGet(lost.add(slot) ? 1 : 0);
    if (lost.size() > MAX_LOST) {
      lost.pollFirst();
    }
  }

  private void gap(ChainEntry.Gap gap) throws InterruptedException {
    checkpoint = gap.lastSlot();
    status(
        gap.lastSlot(),
        "gap",
        ",\"first_slot\":%d,\"last_slot\":%d,\"reason\":\"%s\""
            .formatted(gap.firstSlot(), gap.lastSlot(), gap.reason().label()),
        Optional.empty());
  }

  private static String blockId(Hash id) {
    return ",\"block_id\":\"" + id + '"';
  }

  private void status(long slot, String status, String fields, Optional<Hash> replacement)
      throws InterruptedException {
    flush();
    String json = "{\"slot\":%d,\"status\":\"%s\"%s}".formatted(slot, status, fields);
    var headers = new Headers();
    if (checkpoint >= 0) {
      headers.put(CHECKPOINT, Long.toString(checkpoint));
    }
    add("slots", json, replacement, headers, json.getBytes(StandardCharsets.US_ASCII));
  }

  private void add(
      String subject, String id, Optional<Hash> replacement, Headers headers, byte[] data)
      throws InterruptedException {
    headers.put("Nats-Msg-Id", id + replacement.map(block -> ":" + block).orElse(""));
    window.add(
        NatsMessage.builder().subject(prefix + '.' + subject).headers(headers).data(data).build());
    if (window.size() >= WINDOW) {
      flush();
    }
  }

  /// Waits until everything so far is acknowledged.
  void flush() throws InterruptedException {
    if (!window.isEmpty()) {
      session.publish(window);
    }
  }
}
