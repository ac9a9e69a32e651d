/// Probes which packet I/O backends (AF_XDP, io_uring, recvmmsg) this process can use, without
/// lasting side effects: no XDP program is attached and no setting is changed. Start with
/// [HostEnvironment] for the process and [DeviceProbe] for a network interface.
///
/// The probes can run without privileges. An EPERM is classified by the process's capabilities, so
/// that a missing capability is not mistaken for an old kernel. A probe that cannot determine
/// whether a feature is supported yields [Probe.Unknown]. Under a seccomp filter, a child process
/// first finds out which system calls would kill this process.
@NullMarked
package org.vexor.packet.probe;

import org.jspecify.annotations.NullMarked;
