/// Chooses among the addresses of a host name with Happy Eyeballs. Start with [AddressRace], which
/// is thread-safe.
@NullMarked
package org.vexor.masque.dial;

import org.jspecify.annotations.NullMarked;
