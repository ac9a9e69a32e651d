/// The six gossip messages and their wire encoding. Start with
/// [org.vexor.gossip.message.GossipMessage] and [org.vexor.gossip.message.MessageReader].
///
/// Decoding never throws on packet contents: it yields a message or a
/// [org.vexor.gossip.crds.GossipRefusal]. It does not verify signatures. An accepted message is
/// serialized back byte for byte.
///
/// Readers are not thread-safe. See docs/wire-formats.md §10 for the layouts.
@NullMarked
package org.vexor.gossip.message;

import org.jspecify.annotations.NullMarked;
