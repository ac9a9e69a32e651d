/// The `vexor` program, which wires the library modules together. Entry point:
/// [org.vexor.node.Main].
///
/// A usage or configuration error prints one line and exits with status 2. No library module
/// depends on this one.
@NullMarked
package org.vexor.node;

import org.jspecify.annotations.NullMarked;
