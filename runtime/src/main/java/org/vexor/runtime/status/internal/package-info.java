/// Status rows that the node, the proxy and the tunnels share. Not an API.
@NullMarked
package org.vexor.runtime.status.internal;

import org.jspecify.annotations.NullMarked;
