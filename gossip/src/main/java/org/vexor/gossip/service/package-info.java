/// [org.vexor.gossip.service.GossipService] runs a gossip node and persists its contacts. The
/// thread `gossip` runs the protocol, and `gossip-verify` verifies signatures.
@NullMarked
package org.vexor.gossip.service;

import org.jspecify.annotations.NullMarked;
