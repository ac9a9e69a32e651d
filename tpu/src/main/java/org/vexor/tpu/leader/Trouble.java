package org.vexor.tpu.leader;

import org.vexor.solana.Pubkey;

/// What a plan lacks. The text says what it means.
public sealed interface Trouble {
  /// No source has said a slot yet.
  record NoSlot() implements Trouble {
    @Override
    public String toString() {
      return "the current slot is not known yet from shreds or RPC";
    }
  }

  /// Every source fell silent.
  record Coasting(long ageNs) implements Trouble {
    @Override
    public String toString() {
      return "the current slot is estimated from the clock: no update for "
          + ageNs / 1_000_000
          + " ms";
    }
  }

  /// The node that tells slots, addresses and what has landed does not answer.
  record NoAnswer(String why) implements Trouble {
    @Override
    public String toString() {
      return "RPC request failed: " + why;
    }
  }

  /// No node tells slots by itself.
  record NoFeed(String why) implements Trouble {
    @Override
    public String toString() {
      return "the slot subscription failed, polling instead: " + why;
    }
  }

  /// Nobody knows who leads a slot.
  record NoSchedule(long slot) implements Trouble {
    @Override
    public String toString() {
      return "no leader schedule covers slot " + slot;
    }
  }

  /// A leader whose address nobody knows.
  record NoAddress(Pubkey leader, long slot) implements Trouble {
    @Override
    public String toString() {
      return "leader " + leader + " of slot " + slot + " has no known TPU address";
    }
  }
}
