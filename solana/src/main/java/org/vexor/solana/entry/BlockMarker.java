package org.vexor.solana.entry;

import org.apiguardian.api.API;
import org.vexor.solana.Hash;

/// An earlier, incomplete model of block markers.
///
/// @deprecated it omits a header's parent and a footer's certificates; use [BlockComponent]
@Deprecated
@API(status = API.Status.DEPRECATED)
public sealed interface BlockMarker {
  /// A block footer; `producerTimeNs` is Unix time in nanoseconds.
  record Footer(int version, long producerTimeNs, String agent) implements BlockMarker {}

  /// Switches the block to another parent.
  record UpdateParent(long parentSlot, Hash parentBlockId) implements BlockMarker {}

  /// A marker that this type does not model, including variant 1, the block header.
  record Unknown(int variant, int payloadBytes) implements BlockMarker {}

  /// A malformed marker.
  record Refused(EntryRefusal why) implements BlockMarker {}

  /// Parses the marker at `offset`.
  ///
  /// @throws IndexOutOfBoundsException if `offset..limit` is outside the array
  static BlockMarker read(byte[] bytes, int offset, int limit) {
    return of(BlockComponent.readMarker(bytes, offset, limit));
  }

  /// Converts a component, dropping the fields that this type lacks.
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

  /// Serializes a parent update.
  static byte[] serialize(UpdateParent marker) {
    return new BlockComponent.UpdateParent(marker.parentSlot(), marker.parentBlockId()).serialize();
  }

  /// Serializes a footer with a zero bank hash and no certificates.
  ///
  /// @throws IllegalArgumentException if the user agent exceeds 255 bytes
  static byte[] serialize(Footer marker) {
    return new BlockComponent.Footer(Hash.ZERO, marker.producerTimeNs(), marker.agent())
        .serialize();
  }
}
