/// Solana's JSON-RPC and WebSocket subscriptions, for a node without a bank.
///
/// ```
/// POST /      ─▶ RpcDispatcher ─▶ RpcMethods ─▶ RpcSource: a localnet, or a node's RPC proxy
/// WebSocket / ─▶ PubSub ◀─ Subscribers ◀──────────┘
/// ```
///
/// Batches, concurrent calls and subscriptions are bounded, and long responses are streamed. A
/// value that the source does not know is an error, never a guess. Methods and error codes follow
/// solana.com/docs/rpc and Agave's rpc-client-api/src/custom_error.rs. Entry types: [RpcServer],
/// [RpcSource].
@NullMarked
package org.vexor.serve.rpc;

import org.jspecify.annotations.NullMarked;
