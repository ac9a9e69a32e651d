/// Isolates the clients from their users' listeners ([Listeners]), and defines the health probe
/// ([ProbeRequest]). Not a public API.
@NullMarked
@API(status = API.Status.INTERNAL)
package org.vexor.masque.internal;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
