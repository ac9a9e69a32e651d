package org.vexor.gossip.verify;

import java.util.List;
import org.vexor.gossip.crds.CrdsValue;
import org.vexor.gossip.message.GossipMessage;
import org.vexor.packet.Endpoint;

/// A message awaiting signature verification.
///
/// @param values the values of a push message or pull response that are not yet in the table; empty
///   for other messages
/// @param source the sender's address
public record Unverified(GossipMessage message, List<CrdsValue> values, Endpoint source) {}
