/// RPC logic that the client and the servers share. Not a public API.
@NullMarked
@API(status = API.Status.INTERNAL)
package org.vexor.solana.rpc.internal;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
