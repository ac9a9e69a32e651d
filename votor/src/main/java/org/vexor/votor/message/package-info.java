/// The wire format of Votor messages. Start with [VotorDatagrams].
///
/// Decoding never throws: it returns a message or the reason for rejection. Signatures are parsed
/// only on demand, because most certificates arrive many times. All types are thread-safe.
@NullMarked
@API(status = API.Status.MAINTAINED)
package org.vexor.votor.message;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
