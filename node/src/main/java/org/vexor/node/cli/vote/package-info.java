/// `vexor vote send`: sends one Alpenglow vote ([AlpenglowVoteSender]) or a copy of a Tower vote.
/// Start with [VoteSendCommand].
///
/// The command runs on the main thread, which blocks while it waits for connections and for the
/// result.
@NullMarked
package org.vexor.node.cli.vote;

import org.jspecify.annotations.NullMarked;
