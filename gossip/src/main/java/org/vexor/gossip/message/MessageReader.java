package org.vexor.gossip.message;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.vexor.gossip.crds.CrdsReader;
import org.vexor.gossip.crds.CrdsValue;
import org.vexor.gossip.crds.DecodedValues;
import org.vexor.gossip.crds.GossipRefusal;
import org.vexor.gossip.crds.Wire;
import org.vexor.gossip.filter.CrdsFilter;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.codec.WireReader;

/// Decodes gossip packets. Not thread-safe.
public final class MessageReader {
  /// Maximum packet size.
  public static final int MAXIMUM_BYTES = 1232;

  /// The u32 tags with which the six message types start.
  static final int PULL_REQUEST = 0;

  static final int PULL_RESPONSE = 1;
  static final int PUSH = 2;
  static final int PRUNE = 3;
  static final int PING = 4;
  static final int PONG = 5;

  /// The serialized size of the smallest CRDS value. That value is of a type that was removed from
  /// the protocol, but such values must still be parsed.
  private static final int MIN_VALUE_BYTES = 115;

  /// The maximum number of values in one message. This is Firedancer's limit; no packet can hold
  /// more.
  private static final int MAXIMUM_VALUES = 17;

  private final WireReader in = new WireReader();
  private final CrdsReader values;
  private boolean pruneSenderMismatch;

  /// Creates a reader without a shared cache of decoded values.
  public MessageReader() {
    this.values = new CrdsReader();
  }

  /// Creates a reader that reuses recently decoded values.
  public MessageReader(DecodedValues decoded) {
    this.values = new CrdsReader(decoded);
  }

  /// The result of decoding a packet.
  public sealed interface Reading {
    /// The whole packet was a valid message.
    record Read(GossipMessage message) implements Reading {}

    /// The packet was rejected.
    record Refused(GossipRefusal reason) implements Reading {}
  }

  /// Decodes the message in the given range of `source`. The result does not reference the array.
  ///
  /// @throws IndexOutOfBoundsException if the range is outside the array
  public Reading read(byte[] source, int offset, int length) {
    Objects.checkFromIndexSize(offset, length, source.length);
    if (length > MAXIMUM_BYTES) {
      return new Reading.Refused(GossipRefusal.TOO_LONG);
    }
    in.wrap(java.lang.foreign.MemorySegment.ofArray(source), offset, length);
    pruneSenderMismatch = false;
    int tag = in.u32();
    GossipMessage message =
        switch (tag) {
          case PULL_REQUEST ->
              new GossipMessage.PullRequest(CrdsFilter.read(in), values.readValue(in, source));
          case PULL_RESPONSE -> new GossipMessage.PullResponse(Wire.pubkey(in), values(source));
          case PUSH -> new GossipMessage.Push(Wire.pubkey(in), values(source));
          case PRUNE -> prune();
          case PING -> new Ping(Wire.pubkey(in), Wire.hash(in), Wire.signature(in));
          case PONG -> new Pong(Wire.pubkey(in), Wire.hash(in), Wire.signature(in));
          default -> null;
        };
    if (message == null) {
      return new Reading.Refused(in.ok() ? GossipRefusal.UNKNOWN_MESSAGE : GossipRefusal.TRUNCATED);
    }
    in.expectEnd();
    if (in.ok()) {
      return new Reading.Read(message);
    }
    return new Reading.Refused(
        pruneSenderMismatch ? GossipRefusal.PRUNE_SENDER : values.refusal(in));
  }

  private List<CrdsValue> values(byte[] source) {
    int count = in.vecLength(MIN_VALUE_BYTES, MAXIMUM_VALUES);
    var list = new ArrayList<CrdsValue>(count);
    for (int i = 0; i < count && in.ok(); i++) {
      list.add(values.readValue(in, source));
    }
    return list;
  }

  private GossipMessage prune() {
    Pubkey from = Wire.pubkey(in);
    Pubkey owner = Wire.pubkey(in);
    int count = in.vecLength(Pubkey.LENGTH, PruneData.MAXIMUM_ORIGINS);
    var origins = new ArrayList<Pubkey>(count);
    for (int i = 0; i < count; i++) {
      origins.add(Wire.pubkey(in));
    }
    Signature signature = Wire.signature(in);
    var data = new PruneData(owner, origins, signature, Wire.pubkey(in), in.u64());
    if (in.ok() && !from.equals(owner)) {
      pruneSenderMismatch = true;
      in.fail(org.vexor.solana.codec.WireFailure.REJECTED);
    }
    return new GossipMessage.Prune(data);
  }
}
