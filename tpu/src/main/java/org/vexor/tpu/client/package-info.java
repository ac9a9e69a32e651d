/// A TPU client that combines leader tracking, sending and transaction history. Entry type:
/// [TpuClient]; the caller creates and owns its parts.
@NullMarked
@API(status = API.Status.MAINTAINED)
package org.vexor.tpu.client;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
