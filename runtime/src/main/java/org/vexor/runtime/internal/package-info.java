/// The rule of health that the node, the proxy and the tunnels share. Not an API.
@API(status = API.Status.INTERNAL)
package org.vexor.runtime.internal;

import org.apiguardian.api.API;
