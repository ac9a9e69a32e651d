package org.vexor.votor.message;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.vexor.solana.Hash;
import org.vexor.solana.bls.BlsSecretKey;
import org.vexor.solana.bls.BlsSignature;
import org.vexor.solana.certificate.Certificate;
import org.vexor.solana.certificate.CertificateCheck.Verdict;
import org.vexor.solana.certificate.CertificateKind;
import org.vexor.solana.certificate.RankMap;
import org.vexor.solana.certificate.RankMapJson;
import org.vexor.solana.certificate.Vote;
import org.vexor.solana.certificate.VoteKind;
import org.vexor.testkit.Fixtures;
import org.vexor.votor.message.VotorParseResult.Reason;
import org.vexor.votor.message.VotorParseResult.Refused;

final class VotorDatagramsTest {
  private static final int SHRED_VERSION = 0xc3ad;
  private static final long SLOT = 460_000_001;
  private static final Hash BLOCK = Hash.of(filled(0xaa));
  private static final BlsSecretKey FIRST_KEY = BlsSecretKey.generate(filled(1));
  private static final BlsSecretKey SECOND_KEY = BlsSecretKey.generate(filled(2));

  private static byte[] filled(int value) {
    byte[] bytes = new byte[32];
    Arrays.fill(bytes, (byte) value);
    return bytes;
  }

  private static BlsSignature sign(BlsSecretKey key, Vote vote) {
    return key.sign(vote.payload(SHRED_VERSION));
  }

  private static String sha256(byte[] bytes) throws Exception {
    return HexFormat.of()
        .formatHex(java.security.MessageDigest.getInstance("SHA-256").digest(bytes));
  }

  @Test
  void encodingMatchesAgave() throws Exception {
    Vote vote = Vote.of(VoteKind.NOTARIZE, SLOT, BLOCK);
    byte[] encodedVote = VotorDatagrams.write(vote, sign(FIRST_KEY, vote), SHRED_VERSION);
    assertEquals(236, encodedVote.length);
    assertEquals(
        "412837ba8cc4e545f392ee4a7903fd1d8412ab850793609e283cb07220853e87", sha256(encodedVote));
    Certificate twoSignerCertificate =
        Certificate.sum(
            CertificateKind.FAST_FINALIZE,
            SLOT,
            Optional.of(BLOCK),
            Map.of(0, sign(FIRST_KEY, vote), 1, sign(SECOND_KEY, vote)),
            Map.of());
    byte[] encodedCertificate = VotorDatagrams.write(twoSignerCertificate, SHRED_VERSION);
    assertEquals(248, encodedCertificate.length);
    assertEquals(
        "4566f120f2a1a8e8c0476bbbc4b493c4d84e2a50b20c2425e677f47e4a232772",
        sha256(encodedCertificate));
    assertEquals(
        Optional.of(twoSignerCertificate),
        assertInstanceOf(CertificateMessage.class, VotorDatagrams.read(encodedCertificate))
            .certificate());
  }

  @Test
  void votesAreReadWithARankAndWithout() {
    Vote vote = Vote.of(VoteKind.SKIP, SLOT);
    byte[] withoutRank = VotorDatagrams.write(vote, sign(FIRST_KEY, vote), SHRED_VERSION);
    byte[] withRank = VotorDatagrams.write(vote, sign(FIRST_KEY, vote), 1_999, SHRED_VERSION);
    assertEquals(204, withoutRank.length);
    assertEquals(206, withRank.length);
    for (byte[] each : new byte[][] {withoutRank, withRank}) {
      VoteMessage message = assertInstanceOf(VoteMessage.class, VotorDatagrams.read(each));
      assertEquals(vote, message.vote());
      assertEquals(SHRED_VERSION, message.shredVersion());
      assertEquals(Optional.of(sign(FIRST_KEY, vote)), message.signature());
      assertEquals(
          each.length == 206 ? OptionalInt.of(1_999) : OptionalInt.empty(), message.rank());
    }
  }

  @Test
  void rejectsMalformedDatagramsWithReason() {
    Vote vote = Vote.of(VoteKind.SKIP, SLOT);
    byte[] datagram = VotorDatagrams.write(vote, sign(FIRST_KEY, vote), SHRED_VERSION);
    assertRefused(Reason.WRONG_LENGTH, new byte[0]);
    assertRefused(Reason.WRONG_LENGTH, Arrays.copyOf(datagram, datagram.length - 1));
    assertRefused(Reason.WRONG_LENGTH, Arrays.copyOf(datagram, datagram.length + 1));
    datagram[1] = 13;
    assertRefused(Reason.UNKNOWN_KIND, datagram);
    datagram[0] = 2;
    assertRefused(Reason.UNKNOWN_VERSION, datagram);
  }

  private static void assertRefused(Reason reason, byte[] datagram) {
    assertEquals(new Refused(reason), VotorDatagrams.read(datagram));
  }

  /// Checks messages that Agave generated. `votor.datagrams` holds the datagrams, each preceded by
  /// its length as a u16, and `votor.json` describes each of them.
  @Test
  void agaveMessagesVerifyAndRoundTrip() throws IOException {
    JsonNode entries = new JsonMapper().readTree(Fixtures.solanaBytes("alpenglow/votor.json"));
    RankMap ranks = RankMapJson.parse(entries.get(0).path("rank_map"));
    int shredVersion = entries.get(0).path("shred_version").asInt();
    ByteBuffer datagrams =
        ByteBuffer.wrap(Fixtures.solanaBytes("alpenglow/votor.datagrams"))
            .order(ByteOrder.LITTLE_ENDIAN);
    int messages = 0;
    for (int index = 1; index < entries.size(); index++) {
      JsonNode expected = entries.get(index);
      if (!expected.has("message")) {
        continue;
      }
      byte[] datagram = new byte[datagrams.getShort()];
      datagrams.get(datagram);
      messages++;
      switch (VotorDatagrams.read(datagram)) {
        case VoteMessage vote -> {
          assertEquals(expected.at("/message/slot").asLong(), vote.slot());
          assertTrue(
              vote.signature()
                  .orElseThrow()
                  .verifies(
                      ranks.validators().get(expected.path("sender").asInt()).key(),
                      vote.vote().payload(shredVersion)),
              expected::toString);
          assertArrayEquals(
              datagram,
              VotorDatagrams.write(vote.vote(), vote.signature().orElseThrow(), shredVersion));
        }
        case CertificateMessage message -> {
          Certificate certificate = message.certificate().orElseThrow();
          assertEquals(Verdict.VALID, certificate.check(ranks, shredVersion).verdict());
          assertEquals(
              expected.at("/message/bitmap").asText(),
              HexFormat.of().formatHex(certificate.signers().bytes()));
          assertArrayEquals(datagram, VotorDatagrams.write(certificate, shredVersion));
        }
        case Refused refused -> throw new AssertionError(refused + ": " + expected);
      }
    }
    assertTrue(messages > 12 && !datagrams.hasRemaining(), messages + " messages");
  }

  @FuzzTest
  void anyBytesAreReadOrRefused(byte[] datagram) {
    if (VotorDatagrams.read(datagram) instanceof CertificateMessage message) {
      message.certificate().ifPresent(each -> assertEquals(message.slot(), each.slot()));
    }
  }
}
