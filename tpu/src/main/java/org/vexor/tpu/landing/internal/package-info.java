/// The driver that the node, the commands and `ClusterSender` share. Not an API.
@NullMarked
@API(status = API.Status.INTERNAL)
package org.vexor.tpu.landing.internal;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
