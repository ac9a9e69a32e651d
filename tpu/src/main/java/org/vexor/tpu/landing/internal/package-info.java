/// The driver that the node, the commands and `ClusterSender` share. Not an API.
@NullMarked
package org.vexor.tpu.landing.internal;

import org.jspecify.annotations.NullMarked;
