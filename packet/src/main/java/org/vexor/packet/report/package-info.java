/// Status snapshots ([EngineStatus]) and traffic rates ([RateSampler]) of a packet engine.
@NullMarked
package org.vexor.packet.report;

import org.jspecify.annotations.NullMarked;
