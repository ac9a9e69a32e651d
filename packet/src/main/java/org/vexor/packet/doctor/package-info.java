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
/// The checks change nothing and need no privileges; one that is not permitted yields
/// [State#UNKNOWN]. The predicted backend comes from the same code that opens an engine.
@NullMarked
@API(status = API.Status.INTERNAL)
package org.vexor.packet.doctor;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
