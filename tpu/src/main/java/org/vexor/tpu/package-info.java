/// Sends transactions and votes to leaders and tracks the outcome. The entry point is
/// [ClusterSender].
///
/// Leader addresses, blocks and time are injected through interfaces, so this module depends on
/// neither the gossip nor the turbine module. It uses Netty only through [org.vexor.quic].
@NullMarked
package org.vexor.tpu;

import org.jspecify.annotations.NullMarked;
