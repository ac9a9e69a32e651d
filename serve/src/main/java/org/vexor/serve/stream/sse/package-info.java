/// Streams entries and slot statuses as server-sent events at `/entries`. The server has its own
/// thread, which also formats the JSON.
@NullMarked
package org.vexor.serve.stream.sse;

import org.jspecify.annotations.NullMarked;
