/// The CPU time and memory of a process, as the kernel reports them; see [MeasuredProcess].
@NullMarked
package org.vexor.bench.process;

import org.jspecify.annotations.NullMarked;
