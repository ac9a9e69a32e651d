/// RPC logic that the client and the servers share. Not a public API.
@NullMarked
package org.vexor.solana.rpc.internal;

import org.jspecify.annotations.NullMarked;
