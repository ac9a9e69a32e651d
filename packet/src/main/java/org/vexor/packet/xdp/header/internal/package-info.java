/// Header constants, checksums, and [CommonHeaders], the shortcut of the parser. Not a public API.
@NullMarked
@API(status = API.Status.INTERNAL)
package org.vexor.packet.xdp.header.internal;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
