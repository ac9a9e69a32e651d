/// The JSON that the servers share with the commands, as pure functions from records to Jackson
/// trees. Scripts depend on the field names.
@NullMarked
package org.vexor.serve.json;

import org.jspecify.annotations.NullMarked;
