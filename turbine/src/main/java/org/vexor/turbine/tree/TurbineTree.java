package org.vexor.turbine.tree;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.security.DigestException;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.vexor.base.Digests;
import org.vexor.packet.Endpoint;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.random.ChaCha;
import org.vexor.solana.random.WeightedShuffle;
import org.vexor.turbine.shred.ShredKind;

/// Computes the Turbine broadcast tree for a set of nodes. Each shred has its own tree: the shred
/// seeds a stake-weighted shuffle of the nodes, and a node's position in that order determines its
/// parent and children.
///
/// Construction is costly, so create a new instance at most every few seconds when the set of nodes
/// changes. Not thread-safe. Queries do not allocate.
///
/// ```
/// if (tree.find(self, leader, slot, index, kind)) {
///   for (int i = 0; i < tree.children(); i++) { … tree.child(i).tvu() … }
/// }
/// ```
public final class TurbineTree {
  /// The number of children per node on public clusters.
  public static final int FANOUT = 200;

  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);

  private static final byte DATA_SHRED_TYPE = (byte) 0xa5;
  private static final byte CODE_SHRED_TYPE = 0x5a;

  /// The size of the data that is hashed to seed the shuffle: the slot, the shred type, the shred
  /// index and the leader.
  private static final int SEED_BYTES = 8 + 1 + 4 + Pubkey.LENGTH;

  private final List<TreeNode> nodes;
  private final Map<Pubkey, Integer> indexes = new HashMap<>();
  private final int fanout;
  private final WeightedShuffle shuffle = new WeightedShuffle();
  private final ChaCha random = ChaCha.chaCha8();
  private final MessageDigest sha256;
  private final byte[] seed = new byte[SEED_BYTES];
  private final byte[] hash = new byte[Hash.LENGTH];

  /// Indexes into `nodes`, in shuffle order. Only the first `drawnCount` have been computed.
  private final int[] order;

  /// The number of positions at the start of the shuffle order whose nodes have children.
  private final int innerPositions;

  private int drawnCount;

  /// The position in `order` of the node last found.
  private int position;

  /// Creates trees with the fanout of public clusters, and one recipient per IP address.
  ///
  /// @param nodes all nodes that have stake or an address, including this one
  public TurbineTree(Collection<TreeNode> nodes) {
    this(nodes, FANOUT, true);
  }

  /// Creates trees with a custom fanout.
  ///
  /// @param onePerIpAddress whether only the highest-staked node of each IP address receives
  ///   shreds. Development clusters send to all
  public TurbineTree(Collection<TreeNode> nodes, int fanout, boolean onePerIpAddress) {
    this.nodes = arrange(nodes, onePerIpAddress);
    this.fanout = fanout;
    order = new int[this.nodes.size()];
    long[] stakes = new long[order.length];
    for (int i = 0; i < order.length; i++) {
      stakes[i] = this.nodes.get(i).stake();
      indexes.put(this.nodes.get(i).identity(), i);
    }
    shuffle.weights(stakes, order.length);
    while (childPosition(0) < order.length) {
      position++;
    }
    innerPositions = position;
    sha256 = Digests.sha256();
  }

  /// Returns the tree's nodes by descending stake, without unusable or duplicate addresses. A
  /// staked node without an address is kept, because all other nodes include it in their shuffle.
  private static List<TreeNode> arrange(Collection<TreeNode> nodes, boolean onePerIpAddress) {
    List<TreeNode> sorted = new ArrayList<>(nodes);
    sorted.sort(
        Comparator.comparingLong(TreeNode::stake).thenComparing(TreeNode::identity).reversed());
    Set<Pubkey> identities = new HashSet<>();
    Set<Endpoint> usedAddresses = new HashSet<>();
    List<TreeNode> arranged = new ArrayList<>();
    for (TreeNode node : sorted) {
      boolean hasUsableAddress =
          node.tvu().isPresent()
              && node.tvu().get().isIpv4()
              && usedAddresses.add(onePerIpAddress ? ipOf(node.tvu().get()) : node.tvu().get());
      if ((hasUsableAddress || node.stake() != 0) && identities.add(node.identity())) {
        arranged.add(hasUsableAddress ? node : node.withoutAddress());
      }
    }
    return List.copyOf(arranged);
  }

  private static Endpoint ipOf(Endpoint address) {
    return new Endpoint(address.high(), address.low(), 0);
  }

  /// Computes as much of a shred's tree as is needed to know the position and children of `node`.
  ///
  /// @return whether the node is in the tree; the leader never is
  public boolean find(Pubkey node, Pubkey leader, long slot, int index, ShredKind kind) {
    begin(leader, slot, index, kind);
    Integer nodeIndex = indexes.get(node);
    position = -1;
    if (nodeIndex == null || node.equals(leader)) {
      return false;
    }
    while (position < 0 && draw()) {
      if (order[drawnCount - 1] == nodeIndex) {
        position = drawnCount - 1;
      }
    }
    if (position >= 0 && childPosition(0) < order.length) {
      while (drawnCount <= childPosition(fanout - 1) && draw()) {}
    }
    return position >= 0;
  }

  /// Like [#find], but stops as soon as the node is known to be a leaf, which it usually is.
  ///
  /// @return whether the node has children
  public boolean findChildren(Pubkey node, Pubkey leader, long slot, int index, ShredKind kind) {
    begin(leader, slot, index, kind);
    Integer nodeIndex = indexes.get(node);
    if (nodeIndex == null || node.equals(leader)) {
      return false;
    }
    while (drawnCount < innerPositions && draw()) {
      if (order[drawnCount - 1] == nodeIndex) {
        position = drawnCount - 1;
        while (drawnCount <= childPosition(fanout - 1) && draw()) {}
        return children() > 0;
      }
    }
    return false;
  }

  /// Returns whether the node can have children in the tree of some shred. The shuffle places
  /// unstaked nodes after all staked ones, so they have no children if there are enough staked
  /// nodes, besides the leader, to fill all positions with children.
  public boolean canHaveChildren(Pubkey node) {
    Integer index = indexes.get(node);
    return index != null
        && innerPositions > 0
        && (nodes.get(index).stake() != 0 || nodes.get(innerPositions).stake() == 0);
  }

  /// Returns the root of a shred's tree, which is the node to which the leader sends the shred.
  /// Returns empty if the leader is the only node.
  public Optional<TreeNode> root(Pubkey leader, long slot, int index, ShredKind kind) {
    begin(leader, slot, index, kind);
    position = 0;
    return draw() ? Optional.of(nodes.get(order[0])) : Optional.empty();
  }

  private void begin(Pubkey leader, long slot, int index, ShredKind kind) {
    LONG.set(seed, 0, slot);
    seed[8] = kind == ShredKind.DATA ? DATA_SHRED_TYPE : CODE_SHRED_TYPE;
    INT.set(seed, 9, index);
    leader.copyTo(seed, 13);
    sha256.update(seed, 0, SEED_BYTES);
    try {
      sha256.digest(hash, 0, hash.length);
    } catch (DigestException e) {
      throw new IllegalStateException("unexpected SHA-256 digest length", e);
    }
    random.seed(hash, 0);
    shuffle.reset();
    Integer leaderIndex = indexes.get(leader);
    if (leaderIndex != null) {
      shuffle.remove(leaderIndex);
    }
    drawnCount = 0;
  }

  private boolean draw() {
    int next = shuffle.next(random);
    if (next == WeightedShuffle.EXHAUSTED) {
      return false;
    }
    order[drawnCount++] = next;
    return true;
  }

  /// Returns the number of children of the node last found, including those without an address.
  public int children() {
    int first = childPosition(0);
    return first >= drawnCount ? 0 : Math.min(fanout, (drawnCount - 1 - first) / childStep() + 1);
  }

  /// Returns a child of the node last found.
  public TreeNode child(int number) {
    return nodes.get(order[childPosition(number)]);
  }

  /// Returns the parent of the node last found, or empty for the root.
  public Optional<TreeNode> parent() {
    if (position <= 0) {
      return Optional.empty();
    }
    if (position <= fanout) {
      return Optional.of(nodes.get(order[0]));
    }
    int offset = (position - 1) % fanout;
    int parentGroup = (position - 1) / fanout;
    int firstParentPosition = parentGroup - (parentGroup - 1) % fanout;
    return Optional.of(nodes.get(order[firstParentPosition + offset]));
  }

  /// Returns the depth of the node last found: 0 for the root.
  public int distance() {
    int distance = 0;
    for (long end = 1, layer = fanout; position >= end; layer *= fanout) {
      end += layer;
      distance++;
    }
    return distance;
  }

  /// Returns the position of the found node's child with this zero-based number. The children of
  /// sibling nodes are interleaved in the shuffle order, which spreads the load evenly.
  private int childPosition(int number) {
    if (position == 0) {
      return number + 1;
    }
    int offset = (position - 1) % fanout;
    long child = (long) (position - offset) * fanout + offset + 1 + (long) number * fanout;
    return (int) Math.min(child, Integer.MAX_VALUE);
  }

  private int childStep() {
    return position == 0 ? 1 : fanout;
  }
}
