/// Classes that only Vexor's own modules use. They are not API.
@NullMarked
package org.vexor.linux.internal;

import org.jspecify.annotations.NullMarked;
