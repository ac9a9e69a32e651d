/// Merkle hashing in batches, for the packages of this module. Not a public API.
@NullMarked
@API(status = API.Status.INTERNAL)
package org.vexor.turbine.merkle.internal;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
