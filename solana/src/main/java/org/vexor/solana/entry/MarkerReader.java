package org.vexor.solana.entry;

import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.Function;
import org.vexor.solana.Hash;
import org.vexor.solana.codec.WireFailure;
import org.vexor.solana.codec.WireReader;
import org.vexor.solana.entry.BlockComponent.Footer;
import org.vexor.solana.entry.BlockComponent.GenesisCertificate;
import org.vexor.solana.entry.BlockComponent.GivenUp;
import org.vexor.solana.entry.BlockComponent.Header;
import org.vexor.solana.entry.BlockComponent.Refused;
import org.vexor.solana.entry.BlockComponent.Unknown;
import org.vexor.solana.entry.BlockComponent.UpdateParent;
import org.vexor.solana.transaction.Octets;

/// Parses block markers; the inverse of [MarkerWriter].
final class MarkerReader {
  static final int VERSION = 1;
  static final int BODY_VERSION = 1;
  static final int FOOTER = 0;
  static final int HEADER = 1;
  static final int UPDATE_PARENT = 2;
  static final int GENESIS_CERTIFICATE = 3;

  /// The size of the fields before the body: u64 0, u16 version, u8 type and u16 length.
  static final int PREFIX_BYTES = 13;

  /// One bit for each of 4,096 ranks.
  static final int MAX_GENESIS_BITMAP_BYTES = 512;

  private MarkerReader() {}

  static BlockComponent read(byte[] bytes, int offset, int limit) {
    WireReader reader = new WireReader(MemorySegment.ofArray(bytes), offset, (long) limit - offset);
    long count = reader.u64();
    if (reader.ok() && count == 0 && reader.remaining() == 0) {
      return new GivenUp();
    }
    int version = reader.u16();
    int kind = reader.u8();
    int length = reader.u16();
    long body = reader.skip(length);
    if (!reader.ok()) {
      return new Refused(EntryRefusal.TRUNCATED);
    }
    if (count != 0 || version != VERSION) {
      return new Refused(EntryRefusal.MARKER_VERSION);
    }
    reader.wrap(reader.segment(), body, length);
    boolean hasVersion = kind >= FOOTER && kind <= UPDATE_PARENT;
    if (kind > GENESIS_CERTIFICATE || (hasVersion && reader.u8() != BODY_VERSION && reader.ok())) {
      return new Unknown(kind, length);
    }
    BlockComponent marker =
        switch (kind) {
          case HEADER -> new Header(reader.u64(), hash(reader));
          case UPDATE_PARENT -> new UpdateParent(reader.u64(), hash(reader));
          case FOOTER -> footer(reader);
          default -> genesisCertificate(reader);
        };
    reader.expectEnd();
    return reader.ok() ? marker : new Refused(EntryRefusal.MARKER_PAYLOAD);
  }

  private static Footer footer(WireReader reader) {
    Hash bankHash = hash(reader);
    long timeNs = reader.u64();
    String agent = new String(octets(reader, reader.u8()).bytes(), StandardCharsets.UTF_8);
    return new Footer(
        bankHash,
        timeNs,
        agent,
        option(reader, MarkerReader::finality),
        option(reader, from -> new SkipReward(from.u64(), reward(from))),
        option(reader, from -> new NotarReward(from.u64(), hash(from), reward(from))));
  }

  private static FinalCertificate finality(WireReader reader) {
    return new FinalCertificate(
        reader.u64(), hash(reader), aggregate(reader), option(reader, MarkerReader::aggregate));
  }

  private static GenesisCertificate genesisCertificate(WireReader reader) {
    long slot = reader.u64();
    Hash blockId = hash(reader);
    Octets signature = octets(reader, BlsAggregate.UNCOMPRESSED_BYTES);
    Octets bitmap = octets(reader, reader.vecLength(1, MAX_GENESIS_BITMAP_BYTES));
    return new GenesisCertificate(slot, blockId, new BlsAggregate(signature, bitmap));
  }

  private static BlsAggregate aggregate(WireReader reader) {
    Octets signature = octets(reader, BlsAggregate.COMPRESSED_BYTES);
    return new BlsAggregate(signature, octets(reader, reader.u16()));
  }

  private static BlsAggregate reward(WireReader reader) {
    Octets signature = octets(reader, BlsAggregate.COMPRESSED_BYTES);
    return new BlsAggregate(signature, octets(reader, reader.shortVec()));
  }

  private static <T> Optional<T> option(WireReader reader, Function<WireReader, T> value) {
    return reader.option() ? Optional.of(value.apply(reader)) : Optional.empty();
  }

  private static Hash hash(WireReader reader) {
    long at = reader.skip(Hash.LENGTH);
    return reader.ok() ? Hash.of(reader.segment(), at) : Hash.ZERO;
  }

  private static Octets octets(WireReader reader, int length) {
    if (length > reader.remaining()) {
      reader.fail(WireFailure.PAST_END);
      return Octets.EMPTY;
    }
    byte[] copy = new byte[length];
    reader.bytes(copy);
    return Octets.of(copy);
  }
}
