/// The rule of health that the node, the proxy and the tunnels share. The entry points are
/// [JobHealth], [Problem] and [RootCauses].
@NullMarked
package org.vexor.runtime.health;

import org.jspecify.annotations.NullMarked;
