/// Bloom filters for pull requests ([org.vexor.gossip.filter.CrdsFilter]) and for pruned origins
/// ([org.vexor.gossip.filter.Bloom]). Sizes and bit positions match Agave's bloom crate exactly;
/// see docs/wire-formats.md §10. Not thread-safe.
@NullMarked
package org.vexor.gossip.filter;

import org.jspecify.annotations.NullMarked;
