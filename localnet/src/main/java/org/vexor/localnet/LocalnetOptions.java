package org.vexor.localnet;

/// The configuration of a localnet. Equal options give the same identities, stakes, schedule,
/// transactions and random loss.
///
/// @param nodes the number of validators, 2 to [#MAX_NODES]
/// @param slots the number of slots to run, 1 to [#MAX_SLOTS]
/// @param slotNs the slot duration
/// @param transactionsPerSecond the rate of generated transfers, 0 to
///   [#MAX_TRANSACTIONS_PER_SECOND]
/// @param loss the probability that a shred to one receiver is dropped, 0 to 1
/// @param seed the random seed
/// @param byQuic whether transfers reach the leaders over QUIC, on ports that external clients can
///   also use; otherwise they are inserted directly, which keeps a run deterministic
/// @param rules the protocol features and faults
public record LocalnetOptions(
    int nodes,
    long slots,
    long slotNs,
    int transactionsPerSecond,
    double loss,
    long seed,
    boolean byQuic,
    LocalnetRules rules) {
  /// Limited because one thread broadcasts for all nodes.
  public static final int MAX_NODES = 50;

  /// The leader schedule covers one epoch of the public clusters, about two days.
  public static final long MAX_SLOTS = 431_999;

  /// Limited because one thread signs and sends them all.
  public static final int MAX_TRANSACTIONS_PER_SECOND = 10_000;

  /// The PoH hashes per tick. The public clusters' 62,500 would occupy a whole machine.
  public static final int HASHES_PER_TICK = 64;

  /// Five nodes, 400 ms slots until the schedule ends, 200 transfers per second and no loss.
  public static final LocalnetOptions DEFAULT =
      new LocalnetOptions(5, MAX_SLOTS, 400_000_000L, 200, 0, 1, false, LocalnetRules.DEFAULT);

  /// @throws IllegalArgumentException if a value is out of range
  public LocalnetOptions {
    require("nodes", nodes, 2, MAX_NODES);
    require("slots", slots, 1, MAX_SLOTS);
    require("slotNs", slotNs, 10_000_000L, 60_000_000_000L);
    require("transactionsPerSecond", transactionsPerSecond, 0, MAX_TRANSACTIONS_PER_SECOND);
    if (!(loss >= 0 && loss <= 1)) {
      throw new IllegalArgumentException("loss must be 0 to 1, got " + loss);
    }
  }

  private static void require(String name, long value, long min, long max) {
    if (value < min || value > max) {
      throw new IllegalArgumentException(
          name + " must be " + min + " to " + max + ", got " + value);
    }
  }

  public LocalnetOptions withNodes(int count) {
    return new LocalnetOptions(
        count, slots, slotNs, transactionsPerSecond, loss, seed, byQuic, rules);
  }

  public LocalnetOptions withSlots(long count) {
    return new LocalnetOptions(
        nodes, count, slotNs, transactionsPerSecond, loss, seed, byQuic, rules);
  }

  public LocalnetOptions withSlotNs(long nanoseconds) {
    return new LocalnetOptions(
        nodes, slots, nanoseconds, transactionsPerSecond, loss, seed, byQuic, rules);
  }

  public LocalnetOptions withTransactionsPerSecond(int rate) {
    return new LocalnetOptions(nodes, slots, slotNs, rate, loss, seed, byQuic, rules);
  }

  public LocalnetOptions withLoss(double probability) {
    return new LocalnetOptions(
        nodes, slots, slotNs, transactionsPerSecond, probability, seed, byQuic, rules);
  }

  public LocalnetOptions withSeed(long value) {
    return new LocalnetOptions(
        nodes, slots, slotNs, transactionsPerSecond, loss, value, byQuic, rules);
  }

  public LocalnetOptions withQuic() {
    return new LocalnetOptions(
        nodes, slots, slotNs, transactionsPerSecond, loss, seed, true, rules);
  }

  public LocalnetOptions withRules(LocalnetRules newRules) {
    return new LocalnetOptions(
        nodes, slots, slotNs, transactionsPerSecond, loss, seed, byQuic, newRules);
  }
}
