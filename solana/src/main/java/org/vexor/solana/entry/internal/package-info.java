/// Proof-of-history code that the modules share. Not a public API.
@NullMarked
@API(status = API.Status.INTERNAL)
package org.vexor.solana.entry.internal;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
