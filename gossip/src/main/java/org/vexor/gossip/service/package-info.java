/// [org.vexor.gossip.service.GossipService] runs a gossip node and persists its contacts. The
/// thread `gossip` runs the protocol, and `gossip-verify` verifies signatures.
@NullMarked
@API(status = API.Status.MAINTAINED)
package org.vexor.gossip.service;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
