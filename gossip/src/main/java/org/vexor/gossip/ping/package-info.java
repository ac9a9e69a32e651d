/// Address verification by ping and pong; see [org.vexor.gossip.ping.PingCache] and
/// docs/wire-formats.md §11.
///
/// A peer proves that it owns an address by returning the hash of a random token. A pong is
/// accepted once, and only from the identity and address that were pinged. Outstanding pings and
/// verified peers are bounded separately, so unresponsive peers cannot evict verified ones. Not
/// thread-safe.
@NullMarked
package org.vexor.gossip.ping;

import org.jspecify.annotations.NullMarked;
