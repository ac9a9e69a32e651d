/// Chooses among the addresses of a host name with Happy Eyeballs. Start with [AddressRace], which
/// is thread-safe.
@NullMarked
@API(status = API.Status.INTERNAL)
package org.vexor.masque.dial;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
