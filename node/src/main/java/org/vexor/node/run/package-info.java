/// The process around a running command: signals ([StopSignal], [HangupSignal]), systemd's watchdog
/// ([HealthMonitor]), event outputs, progress and the trust store.
@NullMarked
package org.vexor.node.run;

import org.jspecify.annotations.NullMarked;
