/// Publishes entries and slot statuses to NATS JetStream.
@NullMarked
package org.vexor.serve.stream.nats;

import org.jspecify.annotations.NullMarked;
