package org.vexor.serve.metrics;

import org.vexor.serve.stream.StreamService;
import org.vexor.serve.stream.grpc.DeliveryDelays;

/// The metrics of the streams that no status row declares.
public record StreamMetrics(StreamService streams) implements MetricsSource {
  @Override
  public void write(Exposition out) {
    var family =
        out.family(
            "vexor_stream_delay_seconds",
            "Time from the shred that completed a transaction to its write to a gRPC subscriber",
            "histogram");
    streams
        .delays()
        .ifPresent(
            delays ->
                family.addBuckets(
                    DeliveryDelays.BOUNDS_NS, delays.upTo(), delays.count(), delays.sumNs()));
  }
}
