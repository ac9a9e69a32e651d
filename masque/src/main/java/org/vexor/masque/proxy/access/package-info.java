/// Client authentication by `Proxy-Authorization`, `Authorization` or TLS certificate. Start with
/// [AccessList], which is immutable and is read from a file with one credential per line:
///
/// ```
/// # kind   name    secret
/// basic    alice   correct horse battery staple      # the password ends at a comment
/// basic    bob     sha256:5e884898da28047151d0e56f8dc6292773603d0d6aabbdd62a11ef721d1542d8
/// bearer   carol   sha256:5e884898da28047151d0e56f8dc6292773603d0d6aabbdd62a11ef721d1542d8
/// key      node-1  3b6a27bcceb6a42d62a3a8d02a6f0d73653215771de243a63ac048a18b59da29
/// ```
///
/// Secrets are stored as digests, compared in constant time, and never appear in messages.
@NullMarked
package org.vexor.masque.proxy.access;

import org.jspecify.annotations.NullMarked;
