/// Solana's JSON-RPC and WebSocket subscriptions, for a node that has no account state.
///
/// ```
/// POST /      ─▶ RpcDispatcher ─▶ RpcMethods ─▶ RpcSource: a localnet, or a node's RPC proxy
/// WebSocket / ─▶ PubSub ◀─ Subscribers ◀──────────┘
/// ```
///
/// The batch size and the numbers of concurrent calls and subscriptions are limited, and long
/// responses are streamed. If the [RpcSource] does not know a value, the client gets an error
/// instead of a guess. Methods and error codes follow solana.com/docs/rpc and Agave's
/// rpc-client-api/src/custom_error.rs. Start with [RpcServer] and [RpcSource].
@NullMarked
package org.vexor.serve.rpc;

import org.jspecify.annotations.NullMarked;
