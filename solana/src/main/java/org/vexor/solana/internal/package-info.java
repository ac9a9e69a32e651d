/// Code that several packages of this module share. Not a public API.
@NullMarked
@API(status = API.Status.INTERNAL)
package org.vexor.solana.internal;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
