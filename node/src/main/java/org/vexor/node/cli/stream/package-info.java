/// `vexor stream` ([StreamCommand]): subscribes to a node's gRPC stream and prints pre-execution
/// transactions. Updates are printed on a gRPC thread, while the main thread waits for the stream
/// to end.
@NullMarked
package org.vexor.node.cli.stream;

import org.jspecify.annotations.NullMarked;
