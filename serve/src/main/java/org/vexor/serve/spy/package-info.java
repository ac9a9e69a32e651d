/// The output of `vexor spy`: a cluster's nodes as a table, JSON or CSV. Entry type:
/// [org.vexor.serve.spy.ContactRow].
@NullMarked
package org.vexor.serve.spy;

import org.jspecify.annotations.NullMarked;
