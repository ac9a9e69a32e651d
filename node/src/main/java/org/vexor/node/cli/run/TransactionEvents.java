package org.vexor.node.cli.run;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Instant;
import java.util.Optional;
import org.vexor.node.cli.send.LandingReport;
import org.vexor.node.log.LineOutput;
import org.vexor.node.log.Timestamps;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.tpu.history.HistoryListener;
import org.vexor.tpu.history.TransactionStory;

/// Writes one JSON event for each transaction that the node has sent, when it ends. Thread-safe.
record TransactionEvents(LineOutput output) implements HistoryListener {
  @Override
  public void step(Signature signature, Step step, String detail) {}

  @Override
  public void settled(TransactionStory story, Optional<Pubkey> leader) {
    Instant time = Instant.now();
    output.offerDeferred(
        () -> {
          ObjectNode event = JsonNodeFactory.instance.objectNode().put("event", "transaction");
          event.setAll(LandingReport.toJson(story, story.outcome(), leader));
          return event.put("time", Timestamps.of(time)).toString();
        });
  }
}
