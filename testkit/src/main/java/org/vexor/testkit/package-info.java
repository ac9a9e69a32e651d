/// Support code for tests and benchmarks: captured data ([Fixtures]) and Agave peer processes
/// ([AgavePeer]). It does not depend on the modules under test, and none of them depends on it at
/// run time.
@NullMarked
package org.vexor.testkit;

import org.jspecify.annotations.NullMarked;
