/// Monitoring and idle strategies of the TVU. Only [IdleMode] is a supported API.
@NullMarked
package org.vexor.runtime.tvu;

import org.jspecify.annotations.NullMarked;
