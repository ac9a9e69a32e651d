/// Merkle hashing in batches, for the packages of this module. Not a public API.
@NullMarked
package org.vexor.turbine.merkle.internal;

import org.jspecify.annotations.NullMarked;
