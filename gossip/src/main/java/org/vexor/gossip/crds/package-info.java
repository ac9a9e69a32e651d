/// CRDS values, the signed records that gossip replicates, and their wire encoding. Start with
/// [CrdsValue] and [CrdsData].
///
/// [CrdsWriter] reproduces byte for byte whatever [CrdsReader] accepts. Length prefixes are checked
/// against the remaining bytes before use, and malformed input yields a [GossipRefusal], never an
/// exception. Removed value types are parsed only to find their end, and are never relayed.
///
/// Values are immutable; readers are not thread-safe. See docs/wire-formats.md §10 for the layouts.
@NullMarked
package org.vexor.gossip.crds;

import org.jspecify.annotations.NullMarked;
