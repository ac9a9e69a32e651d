/// Generates man pages ([ManPage]) and shell completions ([FishCompletion]) from the same command
/// model as `--help`.
@NullMarked
package org.vexor.node.manual;

import org.jspecify.annotations.NullMarked;
