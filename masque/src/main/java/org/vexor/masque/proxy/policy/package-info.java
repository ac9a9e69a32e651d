/// Destination access control, which is applied to IP addresses after DNS resolution. Start with
/// [AddressPolicy], which is immutable.
///
/// The policy checks deny rules, then allow rules, and then denies the host's own addresses and the
/// special-purpose ranges (RFC 6890). IPv4 addresses embedded in IPv6 addresses are checked too
/// (RFC 4291, 6052, 3056, 4380).
@NullMarked
package org.vexor.masque.proxy.policy;

import org.jspecify.annotations.NullMarked;
