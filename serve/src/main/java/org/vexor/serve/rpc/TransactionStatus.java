package org.vexor.serve.rpc;

import java.util.Optional;

/// The status of an executed transaction.
///
/// @param slot of its block
/// @param commitment of that block
/// @param confirmations the number of blocks built on it; unused once finalized
/// @param error the execution error as JSON; empty if it succeeded
public record TransactionStatus(
    long slot, Commitment commitment, long confirmations, Optional<String> error) {}
