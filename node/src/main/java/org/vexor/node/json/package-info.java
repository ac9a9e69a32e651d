/// The JSON that several commands print, as pure functions from records to Jackson trees. Scripts
/// depend on the field names.
@NullMarked
package org.vexor.node.json;

import org.jspecify.annotations.NullMarked;
