/// Monitoring and idle strategies of the TVU. Internal to the node.
@NullMarked
@API(status = API.Status.MAINTAINED)
package org.vexor.runtime.tvu;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
