/// Header constants, checksums, and [CommonHeaders], the shortcut of the parser. Not a public API.
@NullMarked
package org.vexor.packet.xdp.header.internal;

import org.jspecify.annotations.NullMarked;
