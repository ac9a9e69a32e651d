package org.vexor.serve.stream.access;

import java.time.Duration;

/// A snapshot of one subscription, for monitoring. It contains no secret.
///
/// @param tokenName the token's name in the token file; empty without authentication
/// @param protocol `SSE`, or `gRPC` and the name of the method
/// @param address the client's address; empty if the transport has none
public record SubscriberInfo(
    String tokenName,
    String protocol,
    String address,
    Duration age,
    long lagSlots,
    long queuedBytes) {}
