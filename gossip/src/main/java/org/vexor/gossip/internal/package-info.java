/// Gossip state that only Vexor's runtime uses. Not a public API. The entry point is
/// [org.vexor.gossip.internal.UnverifiedContacts].
@NullMarked
package org.vexor.gossip.internal;

import org.jspecify.annotations.NullMarked;
