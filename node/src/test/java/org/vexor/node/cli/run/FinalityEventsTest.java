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
  /// are replaced with single quotes, and the block ID with `ID`.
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
    return text.toString().replace('"', '\'').replace(Hash.ZERO.toString(), "ID").lines().toList();
  }

  @Test
  void printsJsonEvents() {
    assertEquals(
        List.of(
            "{'event':'finalized','slot':11,'block_id':'ID','finality':'fast','verified':true,'stake':900,'total_stake':1000,'by_slot':12,'parent_slot':10}",
            "{'event':'gap','first_slot':12,'last_slot':20,'reason':'unavailable'}",
            "{'event':'unverified','slot':11,'block_id':'ID'}"),
        printSampleEvents(true));
  }

  @Test
  void marksAGapWithoutVerifiedFinality() {
    var text = new StringWriter();
    new FinalityEvents(new PrintWriter(text), true)
        .unverifiedGap(new ChainEntry.Gap(12, 20, ChainEntry.Reason.UNAVAILABLE));
    assertEquals(
        "{'event':'gap','first_slot':12,'last_slot':20,'reason':'unavailable','verified':false}",
        text.toString().replace('"', '\'').strip());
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
