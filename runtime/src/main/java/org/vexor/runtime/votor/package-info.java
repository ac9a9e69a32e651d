/// Statistics of the votes that a node receives. Internal to the node.
@NullMarked
package org.vexor.runtime.votor;

import org.jspecify.annotations.NullMarked;
