/// SIMD verification of the Ed25519 equation (RFC 8032 §5.1), for eight independent signatures at a
/// time. The results equal those of single verification. Start with
/// [org.vexor.solana.crypto.lanes.EquationLanes].
///
/// The code is not constant-time, so it must never handle secrets. It allocates nothing after
/// construction, and keeps the limb bounds of [FieldLanes] between calls. The caller hashes the
/// message and applies the strictness rules. Not thread-safe.
@NullMarked
@API(status = API.Status.INTERNAL)
package org.vexor.solana.crypto.lanes;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
