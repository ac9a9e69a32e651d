/// What the engines offer only to the other modules of Vexor: [FilteringHandler]. Not a public API.
@NullMarked
@API(status = API.Status.INTERNAL)
package org.vexor.packet.internal;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
