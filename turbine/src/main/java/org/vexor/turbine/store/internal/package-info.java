/// Code that the ledger shares with repair. Not a public API. Entry type: [IdentifiedBlock].
@NullMarked
@API(status = API.Status.INTERNAL)
package org.vexor.turbine.store.internal;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
