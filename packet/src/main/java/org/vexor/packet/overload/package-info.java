/// Load shedding for ports that anyone can send to. [VerificationBudget] limits the signature
/// checks that invalid traffic can cause, and [TopSources] identifies the most frequent senders.
///
/// Source addresses can be forged, so a source is deprioritised but never banned. The tables have a
/// fixed size, nothing is allocated per packet, and the caller supplies the current time.
@NullMarked
package org.vexor.packet.overload;

import org.jspecify.annotations.NullMarked;
