/// The cost of verifying Alpenglow certificates on one thread; see [CertificateBenchmark].
@NullMarked
package org.vexor.bench.certificate;

import org.jspecify.annotations.NullMarked;
