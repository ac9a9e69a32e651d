package org.vexor.solana.certificate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.Test;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.bls.BlsSecretKey;
import org.vexor.solana.bls.BlsSignature;
import org.vexor.solana.certificate.CertificateCheck.Verdict;
import org.vexor.testkit.Fixtures;

final class CertificateTest {
  private static final int SHRED_VERSION = 50_093;
  private static final Hash BLOCK = Hash.of(filled(32, 0xaa));
  private static final long[] STAKES = {40, 25, 15, 12, 8};

  private static byte[] filled(int length, int value) {
    byte[] bytes = new byte[length];
    Arrays.fill(bytes, (byte) value);
    return bytes;
  }

  private static BlsSecretKey secret(int rank) {
    return BlsSecretKey.generate(filled(32, rank + 1));
  }

  private static RankMap ranks() {
    List<RankedValidator> validators = new ArrayList<>();
    for (int rank = 0; rank < STAKES.length; rank++) {
      validators.add(
          new RankedValidator(
              Pubkey.of(filled(32, 100 + rank)),
              Pubkey.of(filled(32, 200 + rank)),
              secret(rank).publicKey(),
              STAKES[rank]));
    }
    return RankMap.ordered(7, validators);
  }

  private static Map<Integer, BlsSignature> votes(Vote vote, int... ranks) {
    var votes = new TreeMap<Integer, BlsSignature>();
    for (int rank : ranks) {
      votes.put(rank, secret(rank).sign(vote.payload(SHRED_VERSION)));
    }
    return votes;
  }

  private static Certificate notarized(CertificateKind kind, int... ranks) {
    Vote vote = Vote.of(VoteKind.NOTARIZE, 9, BLOCK);
    return Certificate.sum(kind, 9, Optional.of(BLOCK), votes(vote, ranks), Map.of());
  }

  private static void assertVerdict(Verdict verdict, long stake, Certificate certificate) {
    assertEquals(new CertificateCheck(verdict, stake), certificate.check(ranks(), SHRED_VERSION));
  }

  @Test
  void votePayloadMatchesAgave() {
    assertEquals(
        "01010b6b1b00000000" + "aa".repeat(32) + "adc3",
        HexFormat.of()
            .formatHex(
                Vote.of(VoteKind.NOTARIZE, 460_000_001, BLOCK)
                    .payload(Integer.parseInt("c3ad", 16))));
    assertEquals(11, Vote.of(VoteKind.SKIP, 9).payload(1).length);
    assertThrows(IllegalArgumentException.class, () -> Vote.of(VoteKind.NOTARIZE, 9));
    assertThrows(IllegalArgumentException.class, () -> Vote.of(VoteKind.SKIP, 9, BLOCK));
  }

  @Test
  void signerBitmapsMatchAgave() {
    var three = new BitSet();
    three.set(0);
    three.set(2);
    three.set(9);
    assertEquals("000a000502", HexFormat.of().formatHex(Signers.of(three).bytes()));
    var votes = new BitSet();
    votes.set(0);
    votes.set(3);
    var fallbacks = new BitSet();
    fallbacks.set(2);
    fallbacks.set(6);
    assertEquals("0107002e06", HexFormat.of().formatHex(Signers.of(votes, fallbacks).bytes()));
    fallbacks.set(0);
    assertThrows(IllegalArgumentException.class, () -> Signers.of(votes, fallbacks));
  }

  @Test
  void certificateIsValidAtStakeThreshold() {
    assertVerdict(Verdict.VALID, 65, notarized(CertificateKind.NOTARIZE, 0, 1));
    assertVerdict(Verdict.VALID, 60, notarized(CertificateKind.NOTARIZE, 0, 3, 4));
    assertVerdict(Verdict.VALID, 80, notarized(CertificateKind.FAST_FINALIZE, 0, 1, 2));
    assertVerdict(Verdict.VALID, 100, notarized(CertificateKind.FAST_FINALIZE, 0, 1, 2, 3, 4));
    assertVerdict(Verdict.TOO_LITTLE_STAKE, 77, notarized(CertificateKind.FAST_FINALIZE, 0, 1, 3));
  }

  @Test
  void fallbackVotesCountOnlyForKindsThatAllowThem() {
    Vote skip = Vote.of(VoteKind.SKIP, 9);
    Vote fallback = Vote.of(VoteKind.SKIP_FALLBACK, 9);
    Certificate both =
        Certificate.sum(
            CertificateKind.SKIP, 9, Optional.empty(), votes(skip, 0), votes(fallback, 1, 4));
    assertVerdict(Verdict.VALID, 73, both);
    assertVerdict(
        Verdict.VALID,
        65,
        Certificate.sum(
            CertificateKind.SKIP, 9, Optional.empty(), Map.of(), votes(fallback, 0, 1)));
    assertVerdict(
        Verdict.WRONG_VOTES,
        0,
        new Certificate(
            CertificateKind.FINALIZE, 9, Optional.empty(), both.signature(), both.signers()));
  }

  @Test
  void rejectsModifiedCertificates() {
    Certificate good = notarized(CertificateKind.NOTARIZE, 0, 1);
    assertEquals(Verdict.FORGED, good.check(ranks(), SHRED_VERSION + 1).verdict());
    assertVerdict(
        Verdict.FORGED,
        65,
        new Certificate(good.kind(), 10, good.blockId(), good.signature(), good.signers()));
    var more = good.signers().votes();
    more.set(2);
    assertVerdict(
        Verdict.FORGED,
        80,
        new Certificate(good.kind(), 9, good.blockId(), good.signature(), Signers.of(more)));
    more.set(5);
    assertVerdict(
        Verdict.UNKNOWN_RANK,
        0,
        new Certificate(good.kind(), 9, good.blockId(), good.signature(), Signers.of(more)));
  }

  @Test
  void ranksByStakeAndKeyAndExcludesDuplicates() {
    List<RankedValidator> validators = ranks().validators();
    RankedValidator duplicate =
        new RankedValidator(
            Pubkey.of(filled(32, 1)), validators.get(1).identity(), secret(9).publicKey(), 99);
    List<RankedValidator> mixed = new ArrayList<>(validators.reversed());
    mixed.add(duplicate);
    RankMap ranks = RankMap.rank(7, mixed);
    assertEquals(
        List.of(validators.get(0), validators.get(2), validators.get(3), validators.get(4)),
        ranks.validators());
    assertEquals(75, ranks.totalStake());
    assertEquals(1, ranks.rankOf(validators.get(2).identity()).orElseThrow());
    assertTrue(ranks.rankOf(validators.get(1).identity()).isEmpty());
  }

  @Test
  void excludesLowestStakesBeyondTwoThousandValidators() {
    List<RankedValidator> many = new ArrayList<>();
    for (int i = 0; i < 2_003; i++) {
      byte[] name = new byte[32];
      name[0] = (byte) i;
      name[1] = (byte) (i >> 8);
      // 1,997 distinct stakes, then six equal ones that straddle the limit of 2,000.
      many.add(
          new RankedValidator(
              Pubkey.of(name),
              Pubkey.of(name),
              BlsSecretKey.generate(name).publicKey(),
              Math.max(6, 2_003 - i)));
    }
    assertEquals(1_997, RankMap.rank(1, many).validators().size());
    assertEquals(2_000, RankMap.rank(1, many.subList(0, 2_000)).validators().size());
  }

  @Test
  void verifiesCertificatesFromAgaveFooters() throws IOException {
    JsonNode lines = new JsonMapper().readTree(Fixtures.solanaBytes("alpenglow/certificates.json"));
    RankMap ranks = RankMapJson.parse(lines.get(0).path("rank_map"));
    int shredVersion = lines.get(0).path("shred_version").asInt();
    int checked = 0;
    for (JsonNode slot : lines) {
      for (JsonNode component : slot.path("components")) {
        JsonNode finalCertificate = component.path("final");
        if (finalCertificate.isObject()) {
          boolean fast = finalCertificate.path("fast").asBoolean();
          Optional<Hash> block =
              Optional.of(Hash.fromBase58(finalCertificate.path("block_id").asText()));
          checked +=
              check(
                  finalCertificate, "notar", CertificateKind.NOTARIZE, block, ranks, shredVersion);
          checked +=
              check(
                  finalCertificate,
                  "final",
                  fast ? CertificateKind.FAST_FINALIZE : CertificateKind.FINALIZE,
                  fast ? block : Optional.empty(),
                  ranks,
                  shredVersion);
        }
      }
    }
    assertTrue(checked >= 4, checked + " certificates");
  }

  private static int check(
      JsonNode finalCertificate,
      String name,
      CertificateKind kind,
      Optional<Hash> block,
      RankMap ranks,
      int shredVersion) {
    JsonNode sum = finalCertificate.path(name);
    if (!sum.isObject()) {
      return 0;
    }
    var certificate =
        new Certificate(
            kind,
            finalCertificate.path("slot").asLong(),
            block,
            BlsSignature.parse(HexFormat.of().parseHex(sum.path("signature").asText()))
                .orElseThrow(),
            Signers.parse(HexFormat.of().parseHex(sum.path("bitmap").asText())).orElseThrow());
    assertEquals(
        Verdict.VALID,
        certificate.check(ranks, shredVersion).verdict(),
        finalCertificate::toString);
    return 1;
  }

  @Property(tries = 200)
  void signersRoundTrip(
      @ForAll long seed, @ForAll @IntRange(max = 2_100) int length, @ForAll boolean two) {
    var random = new Random(seed);
    var votes = new BitSet();
    var fallbacks = new BitSet();
    for (int rank = 0; rank < length; rank++) {
      switch (random.nextInt(3)) {
        case 1 -> votes.set(rank);
        case 2 -> (two ? fallbacks : votes).set(rank);
        default -> {}
      }
    }
    Signers signers = Signers.of(votes, fallbacks);
    assertEquals(Optional.of(signers), Signers.parse(signers.bytes()));
  }

  @FuzzTest
  void anyBitmapRoundTripsOrIsRejected(byte[] bytes) {
    Signers.parse(bytes)
        .ifPresent(
            signers -> {
              assertTrue(signers.count() <= signers.length());
              assertEquals(Optional.of(signers), Signers.parse(signers.bytes()));
            });
  }
}
