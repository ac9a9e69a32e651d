/// Status snapshots ([EngineStatus]) and traffic rates ([RateSampler]) of a packet engine.
@NullMarked
@API(status = API.Status.MAINTAINED)
package org.vexor.packet.report;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
