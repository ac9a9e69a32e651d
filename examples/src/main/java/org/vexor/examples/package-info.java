/// Example programs for the libraries, quoted in docs/libraries.md. They need no JVM options.
@NullMarked
package org.vexor.examples;

import org.jspecify.annotations.NullMarked;
