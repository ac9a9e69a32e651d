package org.vexor.turbine.repair;

import org.vexor.packet.Endpoint;
import org.vexor.solana.Pubkey;

/// A node that serves repair.
///
/// @param repair its serve-repair address
/// @param stake in lamports; peers are drawn in proportion to it
public record RepairPeer(Pubkey identity, Endpoint repair, long stake) {}
