package org.vexor.solana.entry;

import org.vexor.solana.Hash;

/// The markers of a block as they were known before Alpenglow blocks were live.
///
/// @deprecated it tells neither the parent of a header nor the certificates of a footer; use
///   [BlockComponent]
@Deprecated
public sealed interface BlockMarker {
  /// Who made the block, when: `producerTimeNs` is nanoseconds of Unix time.
  record Footer(int version, long producerTimeNs, String agent) implements BlockMarker {}

  /// The block now continues another parent.
  record UpdateParent(long parentSlot, Hash parentBlockId) implements BlockMarker {}

  /// A marker without fields here; among them 1, the block header.
  record Unknown(int variant, int payloadBytes) implements BlockMarker {}

  /// A marker that cannot be read.
  record Refused(EntryRefusal why) implements BlockMarker {}

  /// Reads the marker batch that starts at `offset`.
  ///
  /// @throws IndexOutOfBoundsException when `offset..limit` is not within the array
  static BlockMarker read(byte[] bytes, int offset, int limit) {
    return of(BlockComponent.readMarker(bytes, offset, limit));
  }

  /// What this type can say of a component.
  static BlockMarker of(BlockComponent component) {
    return switch (component) {
      case BlockComponent.Footer footer ->
          new Footer(MarkerReader.BODY_VERSION, footer.producerTimeNs(), footer.agent());
      case BlockComponent.UpdateParent(long slot, Hash id) -> new UpdateParent(slot, id);
      case BlockComponent.Header header -> unknown(MarkerReader.HEADER, header);
      case BlockComponent.GenesisCertificate certificate ->
          unknown(MarkerReader.GENESIS_CERTIFICATE, certificate);
      case BlockComponent.Unknown(int kind, int length) -> new Unknown(kind, length);
      case BlockComponent.Refused(EntryRefusal why) -> new Refused(why);
      case BlockComponent.GivenUp() -> new Refused(EntryRefusal.TRUNCATED);
      case BlockComponent.Entries entries ->
          throw new IllegalArgumentException(entries + " is not a block marker");
    };
  }

  private static Unknown unknown(int variant, BlockComponent.Marker marker) {
    return new Unknown(variant, marker.serialize().length - MarkerReader.PREFIX_BYTES);
  }

  /// The batch bytes of an update of the parent.
  static byte[] serialize(UpdateParent marker) {
    return new BlockComponent.UpdateParent(marker.parentSlot(), marker.parentBlockId()).serialize();
  }

  /// The batch bytes of a footer, with a bank hash of zeros and no certificates.
  ///
  /// @throws IllegalArgumentException when the agent's name is longer than 255 bytes
  static byte[] serialize(Footer marker) {
    return new BlockComponent.Footer(Hash.ZERO, marker.producerTimeNs(), marker.agent())
        .serialize();
  }
}
