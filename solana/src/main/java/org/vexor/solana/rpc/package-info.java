/// A Solana JSON-RPC client. [ClusterRpc] has typed methods for the calls that Vexor uses, and
/// [RpcClient] makes any other call. No other package of this module does network I/O.
@NullMarked
@API(status = API.Status.MAINTAINED)
package org.vexor.solana.rpc;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
