/// The Solana gossip protocol. The entry point is [Gossip].
///
/// ```
/// crds       signed CRDS values and their encoding
/// filter     Bloom filters for pull requests
/// message    the six protocol messages
/// table      the CRDS table
/// ping       address verification
/// push       the active set and pruning
/// pull       pull requests and responses
/// signature  the signing interface
/// verify     batched signature verification
/// node       a node on one port, driven by the caller
/// bootstrap  IP echo and saved contacts
/// service    a node with its own threads
/// ```
///
/// Clocks, randomness and the [org.vexor.packet.PacketPort] are injected, so a whole cluster can
/// run in a deterministic test. See docs/wire-formats.md §10 for the protocol.
@NullMarked
package org.vexor.gossip;

import org.jspecify.annotations.NullMarked;
