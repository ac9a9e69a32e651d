package org.vexor.node.cli.tpu;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.PrintWriter;
import java.util.Arrays;
import java.util.Locale;
import java.util.function.ToLongFunction;
import org.HdrHistogram.Histogram;
import org.vexor.tpu.send.LossReason;
import org.vexor.tpu.send.SenderCounters;

/// The result of a `vexor tpu send` load test, as text or JSON.
///
/// An attempt is the sending of one transaction to one server; it is either acknowledged or lost. A
/// transaction is delivered if any server has acknowledged it.
///
/// @param counters the sender's final counters
/// @param meter the measured queueing and acknowledgement times
/// @param transactionBytes the size of each transaction
/// @param targets the number of servers that each transaction was sent to
/// @param seconds the time from the first to the last submission
public record LoadReport(
    SenderCounters counters,
    SendMeter meter,
    int transactions,
    int transactionBytes,
    int targets,
    double seconds) {
  private static final double NS_PER_MS = 1e6;
  private static final double NS_PER_US = 1e3;

  private enum Ending {
    DELIVERED,
    UNDELIVERED
  }

  private long count(Ending ending) {
    return ending == Ending.DELIVERED ? meter.delivered() : transactions - meter.delivered();
  }

  private long lostAttempts() {
    return Arrays.stream(LossReason.values()).mapToLong(counters::losses).sum();
  }

  private static String label(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }

  /// Prints the report as text.
  public void print(PrintWriter out) {
    out.printf(
        Locale.ROOT,
        "transactions  %d of %d bytes in %.2f s, %.0f per second%n",
        transactions,
        transactionBytes,
        seconds,
        transactions / seconds);
    printCounts(out, Ending.values(), this::count);
    out.printf(
        "attempts      %d to %d target%s = %d acknowledged + %d lost%n",
        counters.queued(),
        targets,
        targets == 1 ? "" : "s",
        counters.acknowledged(),
        lostAttempts());
    printCounts(out, LossReason.values(), counters::losses);
    printPercentiles(out, "waited", meter.queueingTimes());
    printPercentiles(out, "acknowledged", meter.acknowledgementTimes());
  }

  private static <E extends Enum<E>> void printCounts(
      PrintWriter out, E[] kinds, ToLongFunction<E> counter) {
    for (E kind : kinds) {
      long count = counter.applyAsLong(kind);
      if (count > 0) {
        out.printf("  %-15s %d%n", label(kind), count);
      }
    }
  }

  private static void printPercentiles(PrintWriter out, String name, Histogram histogram) {
    if (histogram.getTotalCount() > 0) {
      out.printf(
          Locale.ROOT,
          "%-13s p50 %.3f ms, p99 %.3f ms, p99.9 %.3f ms, max %.3f ms%n",
          name,
          histogram.getValueAtPercentile(50) / NS_PER_MS,
          histogram.getValueAtPercentile(99) / NS_PER_MS,
          histogram.getValueAtPercentile(99.9) / NS_PER_MS,
          histogram.getMaxValue() / NS_PER_MS);
    }
  }

  /// Returns the report as one JSON object.
  public ObjectNode json() {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.put("event", "final");
    json.put("transactions", transactions);
    json.put("bytes_each", transactionBytes);
    json.put("targets", targets);
    json.put("seconds", seconds);
    ObjectNode endings = json.putObject("endings");
    for (Ending each : Ending.values()) {
      endings.put(label(each), count(each));
    }
    json.put("attempts", counters.queued());
    json.put("acknowledged", counters.acknowledged());
    ObjectNode losses = json.putObject("losses");
    for (LossReason each : LossReason.values()) {
      losses.put(label(each), counters.losses(each));
    }
    json.set("waited_us", percentilesJson(meter.queueingTimes()));
    json.set("acknowledged_us", percentilesJson(meter.acknowledgementTimes()));
    return json;
  }

  /// Returns the count, percentiles and maximum of a histogram, with the times in microseconds.
  private static ObjectNode percentilesJson(Histogram histogram) {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.put("count", histogram.getTotalCount());
    json.put("p50", histogram.getValueAtPercentile(50) / NS_PER_US);
    json.put("p90", histogram.getValueAtPercentile(90) / NS_PER_US);
    json.put("p99", histogram.getValueAtPercentile(99) / NS_PER_US);
    json.put("p999", histogram.getValueAtPercentile(99.9) / NS_PER_US);
    json.put("max", histogram.getMaxValue() / NS_PER_US);
    return json;
  }
}
