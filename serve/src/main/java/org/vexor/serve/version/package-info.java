/// Identifies the build; see [BuildInfo]. Thread-safe.
@NullMarked
package org.vexor.serve.version;

import org.jspecify.annotations.NullMarked;
