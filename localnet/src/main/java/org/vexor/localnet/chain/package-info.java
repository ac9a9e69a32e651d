/// Transaction and block bookkeeping for a localnet, without account state or I/O. [LeaderPools]
/// validates transactions for leaders, [ChainView] tracks a node's chain and commitment levels, and
/// [Tower] computes vote lockouts.
///
/// A transaction is included at most once per fork, and only while its blockhash is among the last
/// 150. Every rejection is counted by reason, and all tables are bounded. [ChainView] and
/// [RecentBlocks] are thread-safe; see [LeaderPools] for its rules.
@NullMarked
package org.vexor.localnet.chain;

import org.jspecify.annotations.NullMarked;
