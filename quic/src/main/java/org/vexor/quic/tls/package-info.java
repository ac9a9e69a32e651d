/// TLS 1.3 for QUIC (RFC 8446, 9001) on BoringSSL. The entry point is [TlsOptions], which combines
/// a [TlsIdentity] (PEM files or a Solana keypair) with a [PeerTrust] (CAs or Ed25519 keys).
///
/// - In every trust mode, a peer that presents a certificate has proved that it holds the private
///   key, either in this handshake or in the one that created the resumed session.
/// - Key pinning also applies to resumed sessions. Sessions are cached per pinned key, and the key
///   is checked again after the handshake.
/// - A client sends its certificate on request, regardless of the key types that the server lists.
@NullMarked
package org.vexor.quic.tls;

import org.jspecify.annotations.NullMarked;
