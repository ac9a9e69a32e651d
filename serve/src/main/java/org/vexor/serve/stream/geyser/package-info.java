/// Yellowstone's gRPC service `geyser.Geyser`. Subscription requests are parsed and indexed on
/// worker threads, which also run the unary methods. Everything else is confined to the stream
/// thread, the single thread that produces all updates.
@NullMarked
package org.vexor.serve.stream.geyser;

import org.jspecify.annotations.NullMarked;
