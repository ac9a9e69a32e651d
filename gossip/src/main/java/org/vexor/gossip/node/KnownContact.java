package org.vexor.gossip.node;

import org.vexor.gossip.crds.ContactInfo;

/// A gossip peer.
///
/// @param heardMs the local time of the peer's last update, in Unix milliseconds
/// @param stakeLamports the peer's stake, or 0 if it is unstaked or stakes are unknown
public record KnownContact(ContactInfo info, long heardMs, long stakeLamports) {}
