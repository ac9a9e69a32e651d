package org.vexor.serve.stream.geyser;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.ByteBuffer;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.vexor.solana.Hash;
import org.vexor.turbine.entries.StreamEvent;

/// Tests that [Blockhashes] never supplies the blockhash of another block of the parent's slot.
final class BlockhashesTest {
  private final Blockhashes blockhashes = new Blockhashes();

  private static Optional<Hash> hash(int number) {
    return Optional.of(Hash.of(ByteBuffer.allocate(Hash.LENGTH).putInt(number).array()));
  }

  /// A block whose ID is `hash(number)` and whose blockhash is `hash(-number)`.
  private static StreamEvent.Completed block(long slot, int number, Optional<Hash> parentId) {
    return new StreamEvent.Completed(
        slot,
        0,
        slot - 1,
        parentId,
        hash(number),
        hash(-number).orElseThrow(),
        0,
        0,
        0,
        0,
        Optional.empty(),
        true,
        slot + 1);
  }

  @Test
  void aLaggingCallDoesNotChangeTheParentBlockhash() {
    blockhashes.add(block(10, 2, hash(9)));
    blockhashes.add(block(10, 1, hash(9)));
    blockhashes.onDead(10);
    assertEquals(hash(-2), blockhashes.parentOf(block(11, 4, hash(2))));
    assertEquals(Optional.empty(), blockhashes.parentOf(block(11, 4, hash(3))));
  }

  @Test
  void withoutAParentIdTheSlotMustBeUnambiguous() {
    var child = block(11, 3, Optional.empty());
    blockhashes.add(block(10, 1, Optional.empty()));
    assertEquals(hash(-1), blockhashes.parentOf(child));
    blockhashes.add(block(10, 2, Optional.empty()));
    assertEquals(Optional.empty(), blockhashes.parentOf(child));
    blockhashes.add(child);
    blockhashes.onDead(11);
    assertEquals(Optional.empty(), blockhashes.parentOf(block(12, 4, Optional.empty())));
  }
}
