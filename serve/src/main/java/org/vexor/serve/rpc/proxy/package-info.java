/// The JSON-RPC proxy of a running node, for wallets and SDKs.
///
/// ```
/// sendTransaction                 ─▶ SendingService ─▶ leaders
/// slots, leaders, cluster nodes   ◀─ the node's own blocks, leader schedule and gossip
/// statuses, all other requests    ◀─ the upstream RPC node (--rpc)
/// ```
///
/// An execution result is reported only if the upstream node has reported it. Start with
/// [RpcProxyService].
@NullMarked
package org.vexor.serve.rpc.proxy;

import org.jspecify.annotations.NullMarked;
