/// The JSON-RPC methods ([LocalnetRpc]) and subscriptions ([LocalnetSubscriptions]) of a localnet.
/// They are called on the RPC server's threads.
@NullMarked
package org.vexor.node.localnet;

import org.jspecify.annotations.NullMarked;
