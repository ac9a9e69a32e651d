/// The pull protocol. [org.vexor.gossip.pull.PullFilters] builds the filters for requests, and
/// [org.vexor.gossip.pull.PullServer] selects the values for responses.
///
/// A filter and the requester's contact info always fit in one packet, and a response never exceeds
/// its byte budget. Peer selection is up to the node. Not thread-safe.
@NullMarked
package org.vexor.gossip.pull;

import org.jspecify.annotations.NullMarked;
