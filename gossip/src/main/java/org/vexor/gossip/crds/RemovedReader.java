package org.vexor.gossip.crds;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.codec.WireReader;
import org.vexor.solana.transaction.Octets;

/// Skips over value types that were removed from the protocol in 2024, extracting only the owner
/// and the wallclock.
final class RemovedReader {
  private static final int DATAGRAM_BYTES = 1232;
  private static final int LEGACY_SOCKETS = 10;
  private static final int IPV4_SOCKET_BYTES = 6;
  private static final int IPV6_SOCKET_BYTES = 18;

  private RemovedReader() {}

  /// Reads the bytes after the type tag. Each helper below skips the fields of one type and returns
  /// its wallclock.
  static CrdsData.Removed read(CrdsKind kind, WireReader in) {
    long start = in.segmentOffset();
    Pubkey owner = Wire.pubkey(in);
    long wallclockMs =
        switch (kind) {
          case LEGACY_CONTACT_INFO -> skipLegacyContactInfo(in);
          case LEGACY_SNAPSHOT_HASHES, ACCOUNTS_HASHES -> skipHashes(in);
          case LEGACY_VERSION -> skipVersion(in, 0);
          case VERSION -> skipVersion(in, 4);
          case NODE_INSTANCE -> skipNodeInstance(in);
          default -> throw new IllegalArgumentException(kind + " is not a deprecated CRDS type");
        };
    int length = in.ok() ? (int) (in.segmentOffset() - start) : 0;
    byte[] body = new byte[length];
    MemorySegment.copy(in.segment(), ValueLayout.JAVA_BYTE, start, body, 0, length);
    return new CrdsData.Removed(kind, owner, wallclockMs, Octets.of(body));
  }

  private static long skipLegacyContactInfo(WireReader in) {
    for (int i = 0; i < LEGACY_SOCKETS; i++) {
      in.skip(in.u32() == 0 ? IPV4_SOCKET_BYTES : IPV6_SOCKET_BYTES);
    }
    long wallclockMs = in.u64();
    in.u16(); // shred version
    return wallclockMs;
  }

  private static long skipHashes(WireReader in) {
    in.skip((8L + Hash.LENGTH) * in.vecLength(8 + Hash.LENGTH, DATAGRAM_BYTES));
    return in.u64();
  }

  private static long skipVersion(WireReader in, int featureSetBytes) {
    long wallclockMs = in.u64();
    in.skip(6); // major, minor, patch
    if (in.option()) {
      in.u32(); // commit
    }
    in.skip(featureSetBytes);
    return wallclockMs;
  }

  private static long skipNodeInstance(WireReader in) {
    long wallclockMs = in.u64();
    in.skip(16); // start time and token
    return wallclockMs;
  }
}
