/// The output of `vexor localnet` ([LocalnetOutput]: a live table, plain lines or JSON lines), and
/// its JSON-RPC methods ([LocalnetRpc]).
@NullMarked
package org.vexor.node.localnet;

import org.jspecify.annotations.NullMarked;
