/// The memory sizing that backend selection and the doctor share. Not a public API. The entry point
/// is [org.vexor.packet.select.internal.XdpSizes].
@NullMarked
package org.vexor.packet.select.internal;

import org.jspecify.annotations.NullMarked;
