/// A TPU client that combines leader tracking, sending and transaction history. Entry type:
/// [TpuClient]; the caller creates and owns its parts.
@NullMarked
package org.vexor.tpu.client;

import org.jspecify.annotations.NullMarked;
