/// Delivers transactions to the TPU ports of leaders, over QUIC.
///
/// ```
/// SendAttempt ─▶ a queue per target ─▶ one stream each, within the stream credit ─▶ acknowledged or lost
/// ```
///
/// Every attempt ends exactly once; see [SenderCounters]. The queues are bounded, and what does not
/// fit is counted. By default a leader may present any TLS key, as Firedancer does.
///
/// The caller selects the leaders, and makes the retries. Each transaction is one client-initiated
/// unidirectional stream without a response (Agave's streamer and tpu-client-next). Entry type:
/// [TransactionSender].
@NullMarked
package org.vexor.tpu.send;

import org.jspecify.annotations.NullMarked;
