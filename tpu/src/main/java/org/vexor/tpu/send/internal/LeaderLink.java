package org.vexor.tpu.send.internal;

import java.util.OptionalLong;

/// The state of a sender's path to one leader.
///
/// @param lastResponseNs when the leader last showed on the open connection that it accepts
///   transactions, in monotonic time; empty without such a connection
/// @param failure why there may be no recent response
public record LeaderLink(OptionalLong lastResponseNs, String failure) {}
