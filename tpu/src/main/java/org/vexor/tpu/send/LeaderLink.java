package org.vexor.tpu.send;

import java.util.OptionalLong;

/// The state of a sender's path to one leader.
///
/// @param acknowledgedNs when the leader last acknowledged a transaction on the open connection, in
///   monotonic time
/// @param receivedNs when a packet last arrived on that connection; empty while a transaction is
///   unacknowledged
/// @param failure why there may be no recent response
public record LeaderLink(OptionalLong acknowledgedNs, OptionalLong receivedNs, String failure) {}
