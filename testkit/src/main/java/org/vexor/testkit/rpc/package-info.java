/// A scripted JSON-RPC node for tests.
@NullMarked
package org.vexor.testkit.rpc;

import org.jspecify.annotations.NullMarked;
