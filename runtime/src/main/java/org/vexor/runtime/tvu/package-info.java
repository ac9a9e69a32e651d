/// Monitoring and idle strategies of the TVU. Internal to the node.
@NullMarked
package org.vexor.runtime.tvu;

import org.jspecify.annotations.NullMarked;
