/// The Merkle tree over the shreds of an FEC set, as in Agave's `ledger/src/shred/merkle_tree.rs`.
///
/// ```
///                  root           32 bytes, signed by the leader
///                /      \
///             node      node      SHA-256 of two 20-byte prefixes
///            /    \    /    \
///          leaf  leaf leaf  leaf  SHA-256 of a shred from variant to chained root
/// ```
///
/// [MerkleHasher], the entry type, computes a root from one shred's proof, and [MerkleTree] builds
/// a whole tree. [KnownNodes] caches verified nodes to shorten later proofs. [BlockIdTree] derives
/// a block id from the roots of its FEC sets. A level of odd length pairs its last node with
/// itself.
///
/// The classes are not thread-safe, and do not allocate after construction.
@NullMarked
package org.vexor.turbine.merkle;

import org.jspecify.annotations.NullMarked;
