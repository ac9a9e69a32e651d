/// Code that the ledger shares with repair. Not a public API. Entry type: [IdentifiedBlock].
@NullMarked
package org.vexor.turbine.store.internal;

import org.jspecify.annotations.NullMarked;
