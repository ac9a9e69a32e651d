/// Detects whether the Vector API is available ([VectorModule]). It is an incubator module, which
/// the JVM does not load by default. Everything works without it, only more slowly.
@NullMarked
package org.vexor.solana.vector;

import org.jspecify.annotations.NullMarked;
