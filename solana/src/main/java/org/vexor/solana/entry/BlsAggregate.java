package org.vexor.solana.entry;

import org.apiguardian.api.API;
import org.vexor.solana.transaction.Octets;

/// An aggregate BLS signature and its signer bitmap, as unparsed bytes from a block.
///
/// @param signature a G2 point: 96 bytes compressed, or 192 uncompressed in a genesis certificate
/// @param bitmap the signers by rank; see [org.vexor.solana.certificate.Signers]
@API(status = API.Status.STABLE)
public record BlsAggregate(Octets signature, Octets bitmap) {
  /// Bytes of a compressed signature.
  public static final int COMPRESSED_BYTES = 96;

  /// Bytes of an uncompressed signature.
  public static final int UNCOMPRESSED_BYTES = 192;
}
