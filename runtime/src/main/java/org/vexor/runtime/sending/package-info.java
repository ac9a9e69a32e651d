/// Transaction sending as a service of a node, on the node's own clock, leader schedule, gossip
/// contacts and finalized chain.
///
/// Entry type: [SendingService].
@NullMarked
@API(status = API.Status.MAINTAINED)
package org.vexor.runtime.sending;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
