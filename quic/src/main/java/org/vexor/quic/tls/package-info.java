/// TLS 1.3 for QUIC (RFC 8446, 9001) on BoringSSL. The entry point is [TlsOptions], which combines
/// a [TlsIdentity] (PEM files or a Solana keypair) with a [PeerTrust] (CAs or Ed25519 keys).
///
/// - In every trust mode, the leaf certificate's key signed this handshake or the resumed one.
/// - Pinning covers resumed sessions: they are cached by key, and checked again after the
///   handshake.
/// - A client sends its certificate on request, regardless of the key types that the server lists.
@NullMarked
@API(status = API.Status.STABLE)
package org.vexor.quic.tls;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
