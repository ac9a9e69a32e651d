/// The JSON-RPC proxy of a running node, for wallets and SDKs.
///
/// ```
/// sendTransaction, signature statuses ─▶ SendingService ─▶ leaders; statuses from upstream
/// slots, leaders, cluster nodes ◀─ the node's blocks, schedule and gossip
/// other methods and subscriptions ◀─ the upstream RPC node (--rpc)
/// ```
///
/// An execution result is reported only if the upstream node has reported it. Entry type:
/// [RpcProxyService].
@NullMarked
package org.vexor.serve.rpc.proxy;

import org.jspecify.annotations.NullMarked;
