/// Load shedding for ports that anyone can send to: [VerificationBudget] bounds the signature
/// checks that bad traffic can cause, and [TopSources] names where it comes from.
///
/// Source addresses can be forged, so sources are deprioritised and never banned. Tables have a
/// fixed size, nothing is allocated per packet, and the caller supplies the time.
@NullMarked
@API(status = API.Status.INTERNAL)
package org.vexor.packet.overload;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
