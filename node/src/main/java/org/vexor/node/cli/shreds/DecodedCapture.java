package org.vexor.node.cli.shreds;

import java.util.List;
import java.util.Map;
import org.vexor.turbine.shred.ShredRefusal;

/// The result of decoding a shred capture.
///
/// @param blocks one block for each slot with an accepted shred, in slot order
/// @param datagramCount the number of datagrams in the capture
/// @param parseErrorCounts the counts of datagrams that could not be parsed as shreds, by reason
/// @param legacyShredCount the number of legacy shreds, which have no Merkle root
/// @param otherDropCounts the counts of other dropped shreds that are not counted in any of the
///   blocks, by reason
public record DecodedCapture(
    List<DecodedBlock> blocks,
    int datagramCount,
    Map<ShredRefusal, Integer> parseErrorCounts,
    int legacyShredCount,
    Map<String, Integer> otherDropCounts) {
  public DecodedCapture {
    blocks = List.copyOf(blocks);
    parseErrorCounts = Map.copyOf(parseErrorCounts);
    otherDropCounts = Map.copyOf(otherDropCounts);
  }
}
