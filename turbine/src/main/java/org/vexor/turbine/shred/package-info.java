/// The shred wire format ([ShredLayout]), its parser ([ShredView]) and the validator's filter
/// ([ShredFilter]).
///
/// The parser accepts every well-formed variant, including obsolete ones; the filter accepts only
/// what current validators accept. Both return a [ShredRefusal], read only the shred's headers (at
/// most 89 bytes), and do not allocate. After a successful parse, every offset that the view
/// returns is within the shred.
@NullMarked
package org.vexor.turbine.shred;

import org.jspecify.annotations.NullMarked;
