/// Casts one Alpenglow vote from the command line. Entry type: [VoteCast].
@NullMarked
package org.vexor.node.votor;

import org.jspecify.annotations.NullMarked;
