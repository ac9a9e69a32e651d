/// Gossip state that only Vexor's runtime uses. Not a public API. The entry point is
/// [org.vexor.gossip.internal.UnverifiedContacts].
@NullMarked
@API(status = API.Status.INTERNAL)
package org.vexor.gossip.internal;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
