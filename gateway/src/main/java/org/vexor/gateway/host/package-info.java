/// What Vexor changes on its host, and keeps so. Start with [HostState].
@NullMarked
package org.vexor.gateway.host;

import org.jspecify.annotations.NullMarked;
