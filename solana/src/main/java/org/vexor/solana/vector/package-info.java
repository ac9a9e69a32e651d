/// Detects whether the Vector API is available ([VectorModule]). It is an incubator module, which
/// the JVM does not load by default. Everything works without it, only more slowly.
@NullMarked
@API(status = API.Status.INTERNAL)
package org.vexor.solana.vector;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
