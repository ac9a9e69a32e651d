/// The Yellowstone service `geyser.Geyser`. Requests are parsed and indexed on worker threads;
/// everything else is confined to the stream thread.
@NullMarked
package org.vexor.serve.stream.geyser;

import org.jspecify.annotations.NullMarked;
