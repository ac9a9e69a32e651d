/// A server for Solana's JSON-RPC and WebSocket subscriptions, and the parts of methods that the
/// RPC proxy and the localnet share.
///
/// ```
/// POST /      ─▶ RpcDispatcher ─▶ RpcMethods             the proxy's, or the localnet's
/// WebSocket / ─▶ PubSub ─▶ Subscribers ─┬▶ UpstreamFeed            one shared upstream connection
///                                       └▶ SignatureSubscriptions  also polls the SubscriptionSource
/// ```
///
/// The batch size and the numbers of concurrent calls and subscriptions are limited, and long
/// responses are streamed. Parameters, error codes and messages follow Agave's rpc/src/rpc.rs and
/// rpc-client-api/src/custom_error.rs. Start with [RpcServer] and [RpcMethods].
@NullMarked
package org.vexor.serve.rpc;

import org.jspecify.annotations.NullMarked;
