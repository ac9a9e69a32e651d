/// The congestion state that the streams of one connection share: [Overload].
@NullMarked
@API(status = API.Status.INTERNAL)
package org.vexor.masque.http.internal;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
