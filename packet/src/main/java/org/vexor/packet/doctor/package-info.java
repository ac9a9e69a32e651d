/// Diagnoses why the fastest packet I/O backend (AF_XDP) is unavailable, and suggests fixes. Start
/// with [Doctor].
///
/// ```
///  process and host ───▶ PrivilegeFindings, KernelFindings, MemoryFindings ─┐
///  network interfaces ─▶ DeviceFindings ────────────────────────────────────┼─▶ Diagnosis
///  predicted availability of each backend ──────────────────────────────────┘
/// ```
///
/// A [Diagnosis] can be printed as text or JSON, or turned into a shell script by [FixScript]. The
/// doctor can also check the host against the requirements of the Agave validator.
///
/// The checks change nothing and can run without privileges. A check that cannot read the
/// information that it needs yields [State#UNKNOWN].
@NullMarked
package org.vexor.packet.doctor;

import org.jspecify.annotations.NullMarked;
