/// Reads and configures links, addresses, routes and neighbours through rtnetlink and generic
/// netlink. Start with [NetworkReader], which produces an immutable [NetworkSnapshot], and
/// [ChangeEvents], which signals when to refresh it.
///
/// Parsers skip malformed messages instead of throwing. A lookup that depends on more than the
/// addresses returns a [RouteKind] that defers to the kernel, never a guess. Addresses are pairs of
/// longs, with IPv4 mapped to `::ffff:a.b.c.d`.
///
/// Snapshots are thread-safe; the classes that own a socket are not.
@NullMarked
package org.vexor.linux.netlink;

import org.jspecify.annotations.NullMarked;
