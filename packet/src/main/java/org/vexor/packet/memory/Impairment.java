package org.vexor.packet.memory;

/// The loss, duplication and delay of a simulated network.
///
/// @param loss the probability that a datagram is dropped
/// @param duplication the probability that a datagram is delivered twice
/// @param delayNs the minimum delay
/// @param jitterNs the maximum additional delay, which is uniformly distributed and causes
///   reordering
/// @param queueDatagrams the capacity of each port's receive queue, including the datagrams whose
///   delay has not elapsed yet
public record Impairment(
    double loss, double duplication, long delayNs, long jitterNs, int queueDatagrams) {
  /// No loss, duplication or delay, and receive queues of 65,536 datagrams.
  public static final Impairment NONE = new Impairment(0, 0, 0, 0, 1 << 16);

  public Impairment {
    if (!(loss >= 0 && loss <= 1) || !(duplication >= 0 && duplication <= 1)) {
      throw new IllegalArgumentException(
          "probabilities must be between 0 and 1: loss " + loss + ", duplication " + duplication);
    }
    if (delayNs < 0 || jitterNs < 0 || queueDatagrams < 1) {
      throw new IllegalArgumentException(
          "delay "
              + delayNs
              + " ns, jitter "
              + jitterNs
              + " ns or queue "
              + queueDatagrams
              + " is too small");
    }
  }

  public Impairment withLoss(double probability) {
    return new Impairment(probability, duplication, delayNs, jitterNs, queueDatagrams);
  }

  public Impairment withDuplication(double probability) {
    return new Impairment(loss, probability, delayNs, jitterNs, queueDatagrams);
  }

  public Impairment withDelay(long minDelayNs, long maxJitterNs) {
    return new Impairment(loss, duplication, minDelayNs, maxJitterNs, queueDatagrams);
  }

  public Impairment withQueue(int datagrams) {
    return new Impairment(loss, duplication, delayNs, jitterNs, datagrams);
  }
}
