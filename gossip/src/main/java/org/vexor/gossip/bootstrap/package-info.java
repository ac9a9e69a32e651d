/// What a node needs before it can join gossip. [org.vexor.gossip.bootstrap.Bootstrap] gets its
/// public address and the shred version from the entrypoints by IP echo,
/// [org.vexor.gossip.bootstrap.IpEchoServer] offers the same to others, and
/// [org.vexor.gossip.bootstrap.ContactFile] restores the peers of the last run.
///
/// Malformed input is reported as a result, never thrown. This is the only gossip package that uses
/// TCP or files. Its calls block, and are thread-safe.
@NullMarked
package org.vexor.gossip.bootstrap;

import org.jspecify.annotations.NullMarked;
