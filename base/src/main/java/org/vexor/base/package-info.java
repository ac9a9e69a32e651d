/// Rate limiters, backoff, bounded maps and durable files for the other modules. Internal, and not
/// thread-safe unless a class says so. Limiters take the time as a parameter.
@NullMarked
package org.vexor.base;

import org.jspecify.annotations.NullMarked;
