/// Probes which backends this process can use, without side effects: nothing is attached, bound or
/// changed. Start with [Surroundings] and [DeviceProbe].
///
/// The probes need no privileges. An EPERM is classified by the process's capabilities, so a
/// missing capability is never reported as an old kernel. A check that is not permitted yields
/// [Probe.Unknown]. Under a seccomp filter, a child process first finds out which system calls are
/// fatal.
@NullMarked
@API(status = API.Status.INTERNAL)
package org.vexor.packet.probe;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
