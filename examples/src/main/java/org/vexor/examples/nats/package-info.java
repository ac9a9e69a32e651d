/// The reference consumer of a node's NATS stream, described in docs/nats.md. It uses no Vexor
/// library. [FinalizedBlockReader] has the logic, and [NatsConsumer] connects it to a server.
@NullMarked
package org.vexor.examples.nats;

import org.jspecify.annotations.NullMarked;
