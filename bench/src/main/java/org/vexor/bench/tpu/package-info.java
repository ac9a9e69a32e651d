/// Vexor's TPU client and server beside Agave's; `bench/tpu` runs [TpuRates].
@NullMarked
package org.vexor.bench.tpu;

import org.jspecify.annotations.NullMarked;
