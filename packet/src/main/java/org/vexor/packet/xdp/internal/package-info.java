/// Driver details that AF_XDP, the probes and the doctor share. Not a public API. The entry points
/// are [NativeModeFix] and [OverflowBalance].
@NullMarked
package org.vexor.packet.xdp.internal;

import org.jspecify.annotations.NullMarked;
