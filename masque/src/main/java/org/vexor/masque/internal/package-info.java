/// Classes that this module's packages share, such as Vexor's own header fields ([ProbeRequest],
/// [TunnelId]). Not a public API.
@NullMarked
package org.vexor.masque.internal;

import org.jspecify.annotations.NullMarked;
