/// The rule of health that the node, the proxy and the tunnels share. Not an API.
@NullMarked
package org.vexor.runtime.internal;

import org.jspecify.annotations.NullMarked;
