/// Admission control for requests. [ProxyAdmission] authenticates the client, validates the request
/// and reserves quota; [TargetFinder] then resolves and checks the target. Both are thread-safe.
///
/// No name is resolved and no socket is opened before a request is admitted. Every [Refusal] has a
/// reason, which is counted and determines the error in the `Proxy-Status` field (RFC 9209).
@NullMarked
package org.vexor.masque.proxy.request;

import org.jspecify.annotations.NullMarked;
