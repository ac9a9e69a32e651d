package org.vexor.node.cli.perf;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// A message of the control connection: a magic number, the kind's ordinal in one byte, and two
/// big-endian 64-bit fields, which are 0 where unused.
record ControlMessage(Kind kind, long packets, long durationNs) {
  static final int BYTES = 21;
  static final int MAX_SECONDS = 60;

  /// "VXP1", which includes the protocol version.
  private static final int MAGIC = 0x56585031;

  /// The sender sends the first two kinds, and the receiver the others.
  enum Kind {
    /// Requests a test whose measurements each last `durationNs`.
    REQUEST(0, MAX_SECONDS),
    /// Reports the packets and the duration of a probe, warm-up or measurement.
    SENT(1L << 40, 2 * MAX_SECONDS),
    ACCEPT(0, 0),
    /// Requests a few packets, which resolve the next hop and show that the link is up.
    PROBE(0, 0),
    WARM_UP(0, 0),
    MEASURE(0, 0),
    HEARTBEAT(0, 0),
    DONE(0, 0);

    final long maxPackets;
    final long maxDurationNs;

    Kind(long maxPackets, int maxSeconds) {
      this.maxPackets = maxPackets;
      maxDurationNs = TimeUnit.SECONDS.toNanos(maxSeconds);
    }
  }

  private static final List<Kind> KINDS = List.of(Kind.values());

  byte[] encode() {
    ByteBuffer out = ByteBuffer.allocate(BYTES).putInt(MAGIC).put((byte) KINDS.indexOf(kind));
    return out.putLong(packets).putLong(durationNs).array();
  }

  /// Returns empty if `bytes` are not a message of this version, or a field is out of range.
  static Optional<ControlMessage> parse(byte[] bytes) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    if (bytes.length != BYTES || in.getInt() != MAGIC) {
      return Optional.empty();
    }
    int code = Byte.toUnsignedInt(in.get());
    long packets = in.getLong();
    long durationNs = in.getLong();
    return code < KINDS.size()
            && Long.compareUnsigned(packets, KINDS.get(code).maxPackets) <= 0
            && Long.compareUnsigned(durationNs, KINDS.get(code).maxDurationNs) <= 0
        ? Optional.of(new ControlMessage(KINDS.get(code), packets, durationNs))
        : Optional.empty();
  }

  long perSecond(long count) {
    return Math.round(count * 1e9 / Math.max(1, durationNs));
  }
}
