/// The JSON outputs that scripts depend on, as pure functions from records to Jackson trees. Field
/// names are stable.
@NullMarked
package org.vexor.serve.json;

import org.jspecify.annotations.NullMarked;
