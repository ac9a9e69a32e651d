package org.vexor.turbine.repair;

import org.apiguardian.api.API;
import org.vexor.packet.Endpoint;
import org.vexor.solana.Pubkey;

/// A node that serves repair requests.
///
/// @param repair the address to which repair requests are sent
/// @param stake the node's stake in lamports; peers are sampled in proportion to it
@API(status = API.Status.MAINTAINED)
public record RepairPeer(Pubkey identity, Endpoint repair, long stake) {}
