/// Statistics of the votes that a node receives.
@NullMarked
package org.vexor.runtime.votor;

import org.jspecify.annotations.NullMarked;
