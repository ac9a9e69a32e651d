package org.vexor.tpu.send;

import java.util.Optional;

/// The transactions that wait for their first attempt to one leader.
///
/// @param mainClient names the client that has more than half of them, if there is one
public record Backlog(int count, Optional<String> mainClient) {}
