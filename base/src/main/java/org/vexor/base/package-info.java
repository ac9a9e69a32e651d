/// Rate limiters, backoff and bounded maps for the other modules. Internal, and not thread-safe.
/// Time is always a parameter.
@NullMarked
package org.vexor.base;

import org.jspecify.annotations.NullMarked;
