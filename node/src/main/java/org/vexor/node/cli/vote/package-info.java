/// `vexor vote send`: sends one Alpenglow vote ([VoteCast]) or a copy of a Tower vote. Start with
/// [VoteSendCommand].
///
/// The command runs on the main thread, and waits there for the connections and the result.
@NullMarked
package org.vexor.node.cli.vote;

import org.jspecify.annotations.NullMarked;
