/// Netty code that Vexor's TCP servers share. Not a public API. Entry type: [AcceptErrorHandler].
@NullMarked
@API(status = API.Status.INTERNAL)
package org.vexor.netty.internal;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
