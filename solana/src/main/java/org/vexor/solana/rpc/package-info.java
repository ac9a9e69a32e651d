/// A Solana JSON-RPC client. [ClusterRpc] has typed methods for the calls that Vexor uses, and
/// [RpcClient] makes any other call. No other package of this module does network I/O.
@NullMarked
package org.vexor.solana.rpc;

import org.jspecify.annotations.NullMarked;
