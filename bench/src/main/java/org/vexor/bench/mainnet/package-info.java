/// `bench/mainnet`: runs `vexor run` against a simulated cluster of mainnet's size and compares its
/// outputs with the blocks that were produced. Start reading at `MainnetBench`.
///
/// The node is a separate process, observed only through its sockets and files. Times are
/// milliseconds since the first slot began.
@NullMarked
package org.vexor.bench.mainnet;

import org.jspecify.annotations.NullMarked;
