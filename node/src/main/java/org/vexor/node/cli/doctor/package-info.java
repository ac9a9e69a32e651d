/// `vexor doctor`: checks the host, a cluster connection or a MASQUE proxy, and prints fixes. Start
/// with [DoctorCommand]. [ClusterDoctor] runs the cluster check. [DiagnosisText] formats the result
/// of the host check, and [ProxyDiagnosisText] and [ProxyDiagnosisJson] format the result of the
/// proxy check.
///
/// The checks run on the main thread. [TrialNode] starts a temporary node, which has its own
/// threads.
@NullMarked
package org.vexor.node.cli.doctor;

import org.jspecify.annotations.NullMarked;
