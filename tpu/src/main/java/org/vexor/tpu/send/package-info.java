/// Delivers transactions to the TPU ports of leaders, over QUIC.
///
/// ```
/// submit ─▶ a queue per target ─▶ one stream each, within the stream credit ─▶ acknowledged or lost
///               ▲
///               └── retry to the current leaders, until it has landed or expired
/// ```
///
/// Every accepted transaction and every attempt ends exactly once; see [SenderCounters]. All queues
/// and tables are bounded, and what does not fit is refused or counted. By default a leader may
/// present any TLS key, as Firedancer does.
///
/// The caller supplies the leaders and reports what has landed. Each transaction is one
/// client-initiated unidirectional stream without a response (Agave's streamer and
/// tpu-client-next). Entry type: [TransactionSender].
@NullMarked
package org.vexor.tpu.send;

import org.jspecify.annotations.NullMarked;
