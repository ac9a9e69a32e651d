/// The cluster check of `vexor doctor` ([ClusterDoctor]), and the output of its host and proxy
/// checks ([DiagnosisText], [ProxyDiagnosisText], [ProxyDiagnosisJson]).
@NullMarked
package org.vexor.node.doctor;

import org.jspecify.annotations.NullMarked;
