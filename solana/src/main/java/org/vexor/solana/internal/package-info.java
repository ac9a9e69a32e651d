/// Code that several packages of this module share. Not a public API.
@NullMarked
package org.vexor.solana.internal;

import org.jspecify.annotations.NullMarked;
