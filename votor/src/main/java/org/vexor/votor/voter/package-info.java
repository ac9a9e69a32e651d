/// Votor's voting rules and double-vote protection. [Voter] turns blocks, pool events and timeouts
/// into votes, and [VoteHistory] checks and records each vote before it is sent.
///
/// A vote is synced to disk before it leaves the process, and a recorded vote counts as sent, so no
/// crash can cause equivocation. The rules are those of the Alpenglow white paper 1.1, with the
/// timeouts of Agave 4.5 (votor/src/event_handler.rs). Not thread-safe.
@NullMarked
package org.vexor.votor.voter;

import org.jspecify.annotations.NullMarked;
