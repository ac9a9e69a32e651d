package org.vexor.node.cli.shreds;

import java.util.Map;
import org.vexor.turbine.shred.ShredRefusal;

/// The totals of a decoded shred capture.
///
/// @param blockCount the number of slots with an accepted shred
/// @param datagramCount the number of datagrams in the capture
/// @param parseErrorCounts the counts of datagrams that could not be parsed as shreds, by reason
/// @param legacyShredCount the number of legacy shreds, which have no Merkle root
/// @param otherDropCounts the counts of other dropped shreds that are not counted in any of the
///   blocks, by reason
public record DecodedCapture(
    long blockCount,
    long datagramCount,
    Map<ShredRefusal, Long> parseErrorCounts,
    long legacyShredCount,
    Map<String, Long> otherDropCounts) {
  public DecodedCapture {
    parseErrorCounts = Map.copyOf(parseErrorCounts);
    otherDropCounts = Map.copyOf(otherDropCounts);
  }
}
