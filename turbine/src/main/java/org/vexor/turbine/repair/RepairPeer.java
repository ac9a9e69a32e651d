package org.vexor.turbine.repair;

import org.vexor.packet.Endpoint;
import org.vexor.solana.Pubkey;

/// A node that serves repair requests.
///
/// @param repair the address to which repair requests are sent
/// @param stake the node's stake in lamports; peers are sampled in proportion to it
public record RepairPeer(Pubkey identity, Endpoint repair, long stake) {}
