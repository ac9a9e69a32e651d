/// Bloom filters for pull requests ([org.vexor.gossip.filter.CrdsFilter]) and for pruned origins
/// ([org.vexor.gossip.filter.Bloom]). Sizes and bit positions match Agave's bloom crate exactly;
/// see docs/wire.md §10. Not thread-safe.
@NullMarked
@API(status = API.Status.INTERNAL)
package org.vexor.gossip.filter;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
