/// Admission of requests. [Gatekeeper] authenticates, validates and reserves quota; [TargetFinder]
/// then resolves and checks the target. Both are thread-safe.
///
/// No name is resolved and no socket opened before admission. Every [Refusal] has a reason, which
/// is counted and returned in `Proxy-Status` (RFC 9209).
@NullMarked
@API(status = API.Status.MAINTAINED)
package org.vexor.masque.proxy.request;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
