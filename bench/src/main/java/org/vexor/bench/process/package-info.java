/// The CPU time and memory of a process ([MeasuredProcess]), and the periods in which it did not
/// run ([Pause]).
@NullMarked
package org.vexor.bench.process;

import org.jspecify.annotations.NullMarked;
