/// Injects disk errors into code that accesses files through a `Path`. The entry point is
/// [FaultyFileSystem].
@NullMarked
package org.vexor.testkit.fs;

import org.jspecify.annotations.NullMarked;
