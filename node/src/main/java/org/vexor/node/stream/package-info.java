/// What a node receives, streamed to other programs while it is still coming in.
///
/// ```
/// receiver ─▶ EntryStream ─▶ ShredstreamFeed, DeshredFeed, GeyserFeed ─▶ gRPC calls (package grpc)
///                            EntryEvents ─▶ server-sent events
///         │                ├─▶ NatsFeed
///         │                └─▶ KnownTables: accounts that transactions name by tables
///         └─▶ ForwardService ─▶ the same shreds by UDP
/// ledger ─▶ Replay ─▶ StoredSlots ─▶ GeyserFeed of one client: what went by, and final blocks
/// ```
///
/// Entry types: [Streams], [ForwardService].
@NullMarked
package org.vexor.node.stream;

import org.jspecify.annotations.NullMarked;
