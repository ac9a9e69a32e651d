/// Transaction filters and the index that finds them by account.
@NullMarked
package org.vexor.runtime.filter;

import org.jspecify.annotations.NullMarked;
