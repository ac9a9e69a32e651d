/// The account state of a localnet. Start with [Bank], which holds one block's changes on top of
/// its parent.
///
/// Only the system and address lookup table programs are executed. Compute budget instructions only
/// set the fee, vote and memo instructions have no effect, and other programs do not exist. A
/// failed transaction changes nothing except for its fee, which is burned. Errors use Agave's names
/// and JSON.
///
/// One thread executes transactions; any thread may read a completed bank.
@NullMarked
package org.vexor.localnet.bank;

import org.jspecify.annotations.NullMarked;
