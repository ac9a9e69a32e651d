package org.vexor.tpu.history;

import java.util.Optional;
import java.util.OptionalLong;
import org.apiguardian.api.API;
import org.vexor.tpu.send.TpuTarget;

/// One attempt to deliver a transaction to one leader. Times are monotonic nanoseconds.
///
/// @param slot the slot in which the attempt was queued; negative if unknown
/// @param queuedNs when the attempt was queued
/// @param sentNs when the transaction was written to a QUIC stream, if it was
/// @param acknowledgedNs when the leader acknowledged it, if it did
/// @param lost the reason why the attempt failed, if it did
@API(status = API.Status.STABLE)
public record Attempt(
    TpuTarget target,
    long slot,
    long queuedNs,
    OptionalLong sentNs,
    OptionalLong acknowledgedNs,
    Optional<String> lost) {}
