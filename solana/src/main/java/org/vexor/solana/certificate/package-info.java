/// Alpenglow votes, certificates and validator sets. Start with [Certificate] and [RankMap]:
///
/// ```java
/// RankMap ranks = RankMapJson.read(Path.of("rank-map.json"));
/// CertificateCheck check = certificate.check(ranks, shredVersion);
/// if (check.isValid()) {
///   System.out.println(check.stake() + " of " + ranks.totalStake());
/// }
/// ```
///
/// A block and its ancestors are finalized by a [CertificateKind#FAST_FINALIZE] certificate, or by
/// [CertificateKind#FINALIZE] with [CertificateKind#NOTARIZE]. A certificate proves nothing until
/// it is checked against the rank map of its slot's epoch.
///
/// All types except [CastVotes] are immutable. The transport is in `org.vexor.votor`.
@NullMarked
package org.vexor.solana.certificate;

import org.jspecify.annotations.NullMarked;
