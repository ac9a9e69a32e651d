/// Diagnoses why the fastest backend is unavailable, and suggests fixes. Start with [Doctor].
///
/// ```
///  Surroundings, probes ──▶ PrivilegeFindings, KernelFindings, MemoryFindings ─┐
///  DeviceFacts ───────────▶ DeviceFindings ────────────────────────────────────┼─▶ Diagnosis ─▶ text, JSON,
///  PacketEngines.prospects(Selection) ─────────────────────────────────────────┘                FixScript
/// ```
///
/// It can also check the host against the requirements of a Solana [Validator] client.
///
/// The checks change nothing and can run without privileges. One that cannot read the information
/// that it needs yields [State#UNKNOWN].
@NullMarked
@API(status = API.Status.INTERNAL)
package org.vexor.packet.doctor;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
