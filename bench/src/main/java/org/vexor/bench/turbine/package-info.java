/// Generated shreds, and the rate of the retransmit stage.
@NullMarked
package org.vexor.bench.turbine;

import org.jspecify.annotations.NullMarked;
