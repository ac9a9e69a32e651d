/// Server-sent events at `/entries`. The port runs on the stream thread, whose replays need each
/// connection's flow control.
@NullMarked
package org.vexor.serve.stream.sse;

import org.jspecify.annotations.NullMarked;
