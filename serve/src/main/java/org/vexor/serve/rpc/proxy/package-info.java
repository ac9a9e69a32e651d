/// The JSON-RPC proxy of a running node, for wallets and SDKs.
///
/// ```
/// sendTransaction                ─▶ preflight at the upstream node ─▶ SendingService ─▶ leaders
/// getClusterNodes, getIdentity   ◀─ the node's own gossip table and key
/// getHealth                      ◀─ both nodes
/// all other calls                ◀─ the upstream RPC node (--rpc), unchanged
/// subscriptions                  ◀─ its WebSocket (UpstreamSocket); signatures also by polling
/// ```
///
/// An execution result is reported only if the upstream node has reported it. Start with
/// [RpcProxyService].
@NullMarked
package org.vexor.serve.rpc.proxy;

import org.jspecify.annotations.NullMarked;
