/// What components report: status rows, log messages and configuration errors. Entry types:
/// [ComponentStatus], [NodeLog].
@NullMarked
package org.vexor.runtime.status;

import org.jspecify.annotations.NullMarked;
