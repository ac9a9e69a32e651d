/// `vexor doctor`: checks the host, the MASQUE proxy and the cluster as a node would use them, and
/// prints fixes. Start with [DoctorCommand], which resolves the node by parsing `vexor run` with
/// the same file, environment and options. [NodeCheck] validates it and runs the [ClusterDoctor]
/// over its routes. [DiagnosisText] formats the result of the host check, and [ProxyDiagnosisText]
/// and [ProxyDiagnosisJson] that of the proxy check.
///
/// The checks run on the main thread. [TrialNode] starts a temporary node, which has its own
/// threads.
@NullMarked
package org.vexor.node.cli.doctor;

import org.jspecify.annotations.NullMarked;
