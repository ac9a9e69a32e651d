/// Rate limiters, backoff, bounded maps, memory budgets and durable files for the other modules.
/// Not thread-safe unless documented otherwise. Limiters take the time as a parameter.
@NullMarked
package org.vexor.base;

import org.jspecify.annotations.NullMarked;
