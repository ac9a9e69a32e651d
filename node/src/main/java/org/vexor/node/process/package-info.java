/// The integration of a running command with the operating system: signals ([StopSignal],
/// [HangupSignal]), systemd's watchdog ([HealthMonitor]), progress lines and the trust store. Start
/// with [StopSignal].
///
/// Signal actions and shutdown hooks run on their own threads, concurrently with the command.
@NullMarked
package org.vexor.node.process;

import org.jspecify.annotations.NullMarked;
