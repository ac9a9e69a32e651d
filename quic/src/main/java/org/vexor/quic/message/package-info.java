/// Messages as used by Solana's transaction port (TPU): the sender opens a unidirectional stream,
/// writes one message, ends the stream, and expects no response. Start with [MessageSender] and
/// [MessageReceiver]. Event loop only.
///
/// Netty creates a channel with a pipeline and promises for each stream, which costs several times
/// as much as the work of quiche, the underlying QUIC library. These classes therefore call quiche
/// directly. A [ReadBatchListener] runs them after a batch of packets is read and before the
/// responses are sent.
///
/// A message is delivered whole or not at all. Incomplete messages are bounded in number by the
/// stream limit and in size by the maximum message size, and [MessageReceiver#expire] discards
/// those that have timed out. See RFC 9000 §2 to §4 and `quiche.h`.
@NullMarked
package org.vexor.quic.message;

import org.jspecify.annotations.NullMarked;
