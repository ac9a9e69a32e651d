/// Sends transactions and votes to leaders and tracks the outcome. The entry point is
/// [ClusterSender].
///
/// Contacts, blocks and time are injected through interfaces, so the module depends on neither
/// gossip nor turbine. It uses Netty only through [org.vexor.quic].
@NullMarked
@API(status = API.Status.STABLE)
package org.vexor.tpu;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
