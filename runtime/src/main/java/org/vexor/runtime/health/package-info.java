/// The rule of health that the node, the proxy and the tunnels share. The entry point is
/// [JobHealth].
@NullMarked
package org.vexor.runtime.health;

import org.jspecify.annotations.NullMarked;
