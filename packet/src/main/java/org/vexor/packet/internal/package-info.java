/// What the engines offer only to the other modules of Vexor: [FilteringHandler]. Not a public API.
@NullMarked
package org.vexor.packet.internal;

import org.jspecify.annotations.NullMarked;
