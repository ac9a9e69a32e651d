package org.vexor.node.cli.run;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// Supplies the dashboard topic `startup`: what a starting node has waited for, oldest first, and
/// for how long. A wait reason has the form `SUBJECT: DETAIL`, and consecutive reasons with the
/// same subject are one step. Thread-safe.
final class StartupSteps implements Supplier<JsonNode> {
  private static final int MAX_STEPS = 16;

  private final LongSupplier clockNs;
  private final ArrayDeque<Step> steps = new ArrayDeque<>();

  private static final class Step {
    final String subject;
    final long startNs;
    String detail = "";
    long endNs;
    boolean isDone;

    Step(String subject, long startNs) {
      this.subject = subject;
      this.startNs = startNs;
    }
  }

  StartupSteps(LongSupplier clockNs) {
    this.clockNs = clockNs;
  }

  /// Records the current wait reason; empty when the wait has ended.
  synchronized void update(Optional<String> reason) {
    long nowNs = clockNs.getAsLong();
    String[] parts = reason.orElse("").split(": ", 2);
    Step last = steps.peekLast();
    if (last != null && !last.isDone && !last.subject.equals(parts[0])) {
      last.isDone = true;
      last.endNs = nowNs;
    }
    if (reason.isPresent()) {
      if (last == null || last.isDone) {
        steps.addLast(new Step(parts[0], nowNs));
      }
      steps.getLast().detail = parts.length > 1 ? parts[1] : "";
    }
    if (steps.size() > MAX_STEPS) {
      steps.removeFirst();
    }
  }

  @Override
  public synchronized JsonNode get() {
    ArrayNode json = JsonNodeFactory.instance.arrayNode();
    for (Step step : steps) {
      long endNs = step.isDone ? step.endNs : clockNs.getAsLong();
      json.addObject()
          .put("subject", step.subject)
          .put("detail", step.isDone ? "" : step.detail)
          .put("done", step.isDone)
          .put("seconds", TimeUnit.NANOSECONDS.toSeconds(endNs - step.startNs));
    }
    return json;
  }
}
