/// The contacts, blockhash, health and status of a node's transaction sender.
@NullMarked
package org.vexor.runtime.sending;

import org.jspecify.annotations.NullMarked;
