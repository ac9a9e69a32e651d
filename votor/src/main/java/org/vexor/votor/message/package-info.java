/// The wire format of Votor messages. Start with [VotorDatagrams].
///
/// Decoding never throws: it returns a message or the reason for rejection. Signatures are parsed
/// only on demand, because most certificates arrive many times. All types are thread-safe.
@NullMarked
package org.vexor.votor.message;

import org.jspecify.annotations.NullMarked;
