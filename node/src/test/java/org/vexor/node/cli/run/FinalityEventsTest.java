package org.vexor.node.cli.run;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.vexor.runtime.finality.FinalBlock;
import org.vexor.solana.Hash;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.turbine.store.ChainEntry;

final class FinalityEventsTest {
  private static final BlockRef BLOCK = new BlockRef(11, Hash.ZERO);

  /// Prints a finalized block, a gap and an unverified block. In the returned lines, double quotes
  /// are replaced with single quotes, the block ID with `ID`, and times with `TIME`.
  private static List<String> printSampleEvents(boolean json) {
    var text = new StringWriter();
    var events = new FinalityEvents(new PrintWriter(text), json);
    // Parent slot 10; signed by a stake of 900 out of 1,000; certificate carried by slot 12.
    events.finalized(
        new FinalBlock(
            BLOCK,
            10,
            FinalBlock.Evidence.FAST,
            900,
            1_000,
            OptionalLong.empty(),
            OptionalLong.of(12)));
    events.gap(new ChainEntry.Gap(12, 20, ChainEntry.Reason.UNAVAILABLE));
    // The parent slot is unknown (-1).
    events.unverified(
        new FinalBlock(
            BLOCK,
            -1,
            FinalBlock.Evidence.UNVERIFIED,
            0,
            0,
            OptionalLong.empty(),
            OptionalLong.empty()));
    return normalize(text).lines().toList();
  }

  private static String normalize(StringWriter text) {
    return text.toString()
        .replace('"', '\'')
        .replace(Hash.ZERO.toString(), "ID")
        .replaceAll("'[-\\d]{10}T[:\\d]{8}\\.\\d{6}Z'", "TIME");
  }

  @Test
  void printsJsonEvents() {
    assertEquals(
        List.of(
            "{'event':'finalized','slot':11,'block_id':'ID','finality':'fast','verified':true,'stake':900,'total_stake':1000,'by_slot':12,'parent_slot':10,'time':TIME}",
            "{'event':'gap','first_slot':12,'last_slot':20,'reason':'unavailable','time':TIME}",
            "{'event':'unverified','slot':11,'block_id':'ID','time':TIME}"),
        printSampleEvents(true));
  }

  @Test
  void marksAGapWithoutVerifiedFinality() {
    var text = new StringWriter();
    new FinalityEvents(new PrintWriter(text), true)
        .unverifiedGap(new ChainEntry.Gap(12, 20, ChainEntry.Reason.UNAVAILABLE));
    assertEquals(
        "{'event':'gap','first_slot':12,'last_slot':20,'reason':'unavailable','verified':false,'time':TIME}",
        normalize(text).strip());
  }

  @Test
  void printsTextLines() {
    assertEquals(
        List.of(
            "gap in slots 12 to 20: no peer served the missing blocks in time",
            "slot 11 unverified: no validator set"),
        printSampleEvents(false).subList(1, 3));
  }
}
