/// A TPU server with Agave's connection limits and stake-weighted QoS, for the leaders of a local
/// test cluster and for transaction forwarders. Start with [TpuServer]. The state of each
/// connection is confined to its event loop.
///
/// Staked clients are limited by identity, and unstaked ones by address. Every refusal is counted
/// by reason. A slow [TransactionReceiver] causes no loss; it applies backpressure to the clients.
/// See agave streamer/src/nonblocking/{quic,swqos,stream_throttle}.rs and quic.rs.
@NullMarked
package org.vexor.tpu.server;

import org.jspecify.annotations.NullMarked;
