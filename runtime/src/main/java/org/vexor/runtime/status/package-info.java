/// What components report: status rows, log messages and configuration errors. Entry types:
/// [ComponentStatus], [NodeLog].
@NullMarked
@API(status = API.Status.MAINTAINED)
package org.vexor.runtime.status;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
