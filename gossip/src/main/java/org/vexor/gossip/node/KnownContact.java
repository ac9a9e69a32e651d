package org.vexor.gossip.node;

import org.vexor.gossip.crds.ContactInfo;

/// A gossip peer.
///
/// @param heardMs local Unix time of its last update, in milliseconds
/// @param stakeLamports its stake, if known
public record KnownContact(ContactInfo info, long heardMs, long stakeLamports) {}
