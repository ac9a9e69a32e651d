/// Transaction sending as a service of a node, on the node's own clock, leader schedule, gossip
/// contacts and finalized chain.
///
/// Entry type: [SendingService].
@NullMarked
package org.vexor.runtime.sending;

import org.jspecify.annotations.NullMarked;
