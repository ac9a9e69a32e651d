/// Transaction filters and the index that finds them by account.
@NullMarked
package org.vexor.serve.stream.filter;

import org.jspecify.annotations.NullMarked;
