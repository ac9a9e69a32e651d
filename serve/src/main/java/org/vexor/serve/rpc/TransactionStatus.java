package org.vexor.serve.rpc;

import java.util.Optional;

/// The status of an executed transaction.
///
/// @param slot the slot of the block that contains the transaction
/// @param commitment the commitment level that the block has reached
/// @param confirmations the number of blocks built on that block; ignored once it is finalized
/// @param error the execution error as JSON; empty if the transaction succeeded
public record TransactionStatus(
    long slot, Commitment commitment, long confirmations, Optional<String> error) {}
