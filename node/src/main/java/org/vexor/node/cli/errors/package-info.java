/// How a command prints an error ([ErrorLine]).
@NullMarked
package org.vexor.node.cli.errors;

import org.jspecify.annotations.NullMarked;
