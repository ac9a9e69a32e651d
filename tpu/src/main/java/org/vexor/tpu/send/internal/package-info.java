/// What the node's health check reads from a sender. Not an API.
@NullMarked
@API(status = API.Status.INTERNAL)
package org.vexor.tpu.send.internal;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
