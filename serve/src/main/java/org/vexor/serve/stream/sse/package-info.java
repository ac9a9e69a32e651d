/// Server-sent events at `/entries`. The port has its own thread, which also renders the JSON.
@NullMarked
package org.vexor.serve.stream.sse;

import org.jspecify.annotations.NullMarked;
