/// Connects a transaction sender to the leader tracker ([PlannedTargets]) and to the transaction
/// history ([TpuClient]).
@NullMarked
package org.vexor.tpu.client;

import org.jspecify.annotations.NullMarked;
