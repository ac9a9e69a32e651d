/// Classes that this module's packages share, such as Vexor's own header fields ([ProbeRequest],
/// [TunnelId]). Not a public API.
@NullMarked
@API(status = API.Status.INTERNAL)
package org.vexor.masque.internal;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
