/// The rule of health that the node, the proxy and the tunnels share. Not an API.
@NullMarked
@API(status = API.Status.INTERNAL)
package org.vexor.runtime.internal;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
