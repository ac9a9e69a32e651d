/// `bench/tvu`: valid shreds and a flood against the real `vexor run`, with every packet accounted
/// for. Entry type: [TvuBench].
@NullMarked
package org.vexor.bench.tvu;

import org.jspecify.annotations.NullMarked;
