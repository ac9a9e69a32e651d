package org.vexor.bench.mainnet;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.DatagramChannel;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.vexor.gossip.message.Pong;
import org.vexor.gossip.signature.GossipSigner;
import org.vexor.solana.Hash;
import org.vexor.turbine.merkle.BlockIdTree;
import org.vexor.turbine.merkle.MerkleTree;

/// Serves repair by the rules of Agave's `serve_repair.rs`, except that signatures are not
/// verified. It shares no code with the node's repair package, which it tests. Not thread-safe.
final class RepairPeers {
  private static final int PONG = 7;
  private static final int WINDOW_INDEX = 8;
  private static final int HIGHEST_WINDOW_INDEX = 9;
  private static final int ORPHAN = 10;
  private static final int PARENT_AND_SET_COUNT = 12;
  private static final int SET_ROOT = 13;
  private static final int WINDOW_INDEX_FOR_BLOCK_ID = 14;
  private static final Map<Integer, Integer> PACKET_BYTES =
      Map.of(
          PONG,
          132,
          WINDOW_INDEX,
          160,
          HIGHEST_WINDOW_INDEX,
          160,
          ORPHAN,
          152,
          PARENT_AND_SET_COUNT,
          184,
          SET_ROOT,
          188,
          WINDOW_INDEX_FOR_BLOCK_ID,
          188);
  private static final int PONG_HASH_OFFSET = 36;
  private static final int RECIPIENT_OFFSET = 100;
  private static final int NONCE_OFFSET = 140;
  private static final int PROOF_ENTRY_BYTES = 20;
  private static final int MAX_ORPHAN_RESPONSES = 11;
  private static final int PING_INTERVAL_MS = 2_000;
  private static final int PONG_TTL_MS = 1_280_000;
  private static final int BYTES_PER_SECOND = 12_000_000;
  private static final double LOSS = 0.002;

  /// A leader charges each byte ten times, which leaves about this many responses.
  static final int LEADER_RESPONSES_PER_SECOND = 970;

  private static final int LEADER_COST_MULTIPLIER = 10;

  /// The bounds of the time that a shred takes from its leader to a staked and an unstaked peer.
  private static final int MIN_DELAY_MS = 20;

  private static final int MAX_STAKED_DELAY_MS = 120;
  private static final int MAX_UNSTAKED_DELAY_MS = 400;

  private final Network network;
  private final Chain chain;
  private final Timeline timeline;
  private final Validators validators;
  private final Map<Long, Integer> leaderRequestsByWindow = new HashMap<>();
  private final SplittableRandom random = new SplittableRandom(2);
  private final Map<Long, MerkleTree> trees = new HashMap<>();
  private final Map<Long, Integer> requestsBySlot = new HashMap<>();
  private final Map<Integer, Integer> requestsByTag = new TreeMap<>();
  private final Map<String, Integer> outcomes = new TreeMap<>();

  RepairPeers(Network network, Chain chain, Timeline timeline, Validators validators) {
    this.validators = validators;
    this.network = network;
    this.chain = chain;
    this.timeline = timeline;
  }

  Network.Handler peer(int rank, GossipSigner signer, int roundTripMs, boolean responsive) {
    return new Server(rank, signer, roundTripMs, responsive);
  }

  /// The first slot of the window whose leader got the most requests, and their number.
  Map.Entry<Long, Integer> busiestLeaderWindow() {
    return leaderRequestsByWindow.entrySet().stream()
        .max(Map.Entry.comparingByValue())
        .map(window -> Map.entry(window.getKey() * Validators.LEADER_WINDOW, window.getValue()))
        .orElse(Map.entry(timeline.firstSlot, 0));
  }

  /// Requests of all types that reached a peer, answered or not.
  int requests(long slot) {
    return requestsBySlot.getOrDefault(slot, 0);
  }

  String summary() {
    return "by type " + requestsByTag + ", by outcome " + outcomes;
  }

  private final class Server implements Network.Handler {
    private final int rank;
    private final int delayMs;
    private final GossipSigner signer;
    private final int roundTripMs;
    private final boolean responsive;
    private final Map<InetSocketAddress, Long> nextPingMs = new HashMap<>();
    private final Map<InetSocketAddress, Long> verifiedUntilMs = new HashMap<>();
    private final Hash token;
    private long budgetSecond;
    private int spentBytes;

    Server(int rank, GossipSigner signer, int roundTripMs, boolean responsive) {
      this.rank = rank;
      delayMs =
          random.nextInt(
              MIN_DELAY_MS, rank < Validators.STAKED ? MAX_STAKED_DELAY_MS : MAX_UNSTAKED_DELAY_MS);
      this.signer = signer;
      this.roundTripMs = roundTripMs;
      this.responsive = responsive;
      token = Hash.of(signer.publicKey().bytes());
    }

    @Override
    public void receive(DatagramChannel socket, ByteBuffer in, InetSocketAddress sender) {
      outcomes.merge(serve(socket, in, sender), 1, Integer::sum);
    }

    private String serve(DatagramChannel socket, ByteBuffer in, InetSocketAddress sender) {
      int tag = in.getInt();
      long nowMs = Timeline.monotonicMs();
      if (PACKET_BYTES.getOrDefault(tag, 0) != in.limit()) {
        return "malformed";
      }
      if (tag == PONG) {
        if (!Block.hash(in.position(PONG_HASH_OFFSET)).equals(Pong.hashOf(token))) {
          return "malformed";
        }
        verifiedUntilMs.put(sender, nowMs + PONG_TTL_MS);
        nextPingMs.put(sender, nowMs + PONG_TTL_MS / 8);
        return "pong";
      }
      if (!signer.publicKey().matches(Block.hash(in.position(RECIPIENT_OFFSET)).bytes(), 0)) {
        return "wrong recipient";
      }
      int nonce = in.position(NONCE_OFFSET).getInt();
      long slot = in.getLong();
      requestsByTag.merge(tag, 1, Integer::sum);
      requestsBySlot.merge(slot, 1, Integer::sum);
      long currentSlot = timeline.slotAt(timeline.nowMs());
      boolean isLeader = timeline.nowMs() >= 0 && validators.leader(currentSlot) == rank;
      if (isLeader) {
        leaderRequestsByWindow.merge(currentSlot / Validators.LEADER_WINDOW, 1, Integer::sum);
      }
      if (!responsive) {
        return "unresponsive peer";
      }
      if (random.nextDouble() < LOSS) {
        return "lost";
      }
      if (nowMs >= nextPingMs.getOrDefault(sender, nowMs)) {
        nextPingMs.put(sender, nowMs + PING_INTERVAL_MS);
        ByteBuffer ping =
            packet()
                .putInt(tag == PARENT_AND_SET_COUNT || tag == SET_ROOT ? 2 : 0)
                .put(signer.publicKey().bytes())
                .put(token.bytes())
                .put(signer.sign(token.bytes()).bytes());
        network.send(socket, ping.flip(), sender, roundTripMs);
      }
      if (nowMs >= verifiedUntilMs.getOrDefault(sender, nowMs)) {
        return "before pong";
      }
      if (nowMs / 1000 != budgetSecond) {
        budgetSecond = nowMs / 1000;
        spentBytes = 0;
      }
      if (spentBytes >= BYTES_PER_SECOND) {
        return "rate limited";
      }
      List<ByteBuffer> responses =
          available(slot).map(block -> respond(tag, block, in)).orElse(List.of());
      for (ByteBuffer response : responses) {
        spentBytes += response.position() * (isLeader ? LEADER_COST_MULTIPLIER : 1);
        network.send(socket, response.putInt(nonce).flip(), sender, roundTripMs);
      }
      return responses.isEmpty() ? "not available" : "served";
    }

    /// The FEC sets of a block that have reached this peer.
    private int heldSets(Block block) {
      return timeline.producedSets(block, validators.leader(block.slot()) == rank ? 0 : delayMs);
    }

    private Optional<Block> available(long slot) {
      return Optional.ofNullable(chain.produced().get(slot))
          .filter(
              block ->
                  !timeline.isWithheld(slot) && !timeline.isPurged(slot) && heldSets(block) > 0);
    }

    private int highestIndex(Block block) {
      return heldSets(block) * Block.SET_DATA_SHREDS - 1;
    }

    private List<ByteBuffer> respond(int tag, Block block, ByteBuffer in) {
      int highest = highestIndex(block);
      return switch (tag) {
        case WINDOW_INDEX -> shred(block, in.getLong());
        case HIGHEST_WINDOW_INDEX ->
            Long.compareUnsigned(in.getLong(), highest) <= 0 ? shred(block, highest) : List.of();
        case ORPHAN ->
            Stream.iterate(
                    Optional.of(block),
                    Optional::isPresent,
                    child -> available(child.orElseThrow().parentSlot()))
                .limit(MAX_ORPHAN_RESPONSES)
                .map(Optional::orElseThrow)
                .map(ancestor -> packet().put(ancestor.dataShred(highestIndex(ancestor))))
                .toList();
        case PARENT_AND_SET_COUNT ->
            hasId(block, in)
                ? withProof(
                    packet()
                        .putInt(0)
                        .putInt(block.sets())
                        .putLong(block.parentSlot())
                        .put(block.parentId().bytes()),
                    block,
                    block.sets())
                : List.of();
        case SET_ROOT -> hasId(block, in) ? setRoot(block, in.getInt()) : List.of();
        case WINDOW_INDEX_FOR_BLOCK_ID -> {
          int index = in.getInt();
          yield hasId(block, in) ? shred(block, index) : List.of();
        }
        default -> throw new IllegalArgumentException("unknown repair request " + tag);
      };
    }

    /// A block has an id only when it is complete.
    private boolean hasId(Block block, ByteBuffer in) {
      return Block.hash(in).equals(block.id()) && heldSets(block) == block.sets();
    }

    private List<ByteBuffer> shred(Block block, long index) {
      return index < 0 || index > highestIndex(block)
          ? List.of()
          : List.of(packet().put(block.dataShred((int) index)));
    }
  }

  private List<ByteBuffer> setRoot(Block block, int index) {
    if (index < 0 || index >= block.dataShreds() || index % Block.SET_DATA_SHREDS != 0) {
      return List.of();
    }
    int set = index / Block.SET_DATA_SHREDS;
    return withProof(
        packet().putInt(1).put(block.merkleRoot(set), 0, PROOF_ENTRY_BYTES), block, set);
  }

  private List<ByteBuffer> withProof(ByteBuffer response, Block block, int leaf) {
    byte[] proof = new byte[MerkleTree.proofEntries(block.sets() + 1) * PROOF_ENTRY_BYTES];
    trees.computeIfAbsent(block.slot(), _ -> tree(block)).writeProof(leaf, proof, 0);
    return List.of(response.putLong(proof.length).put(proof));
  }

  private static MerkleTree tree(Block block) {
    var tree = new BlockIdTree(block.sets());
    for (int set = 0; set < block.sets(); set++) {
      tree.add(block.merkleRoot(set), 0);
    }
    if (!tree.blockId(block.parentSlot(), block.parentId()).equals(block.id())) {
      throw new IllegalStateException(
          "cached block " + block.slot() + " is corrupt; delete the cache");
    }
    return tree.tree();
  }

  private static ByteBuffer packet() {
    return ByteBuffer.allocate(1232).order(ByteOrder.LITTLE_ENDIAN);
  }
}
