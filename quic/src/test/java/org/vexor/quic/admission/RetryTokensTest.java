package org.vexor.quic.admission;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Test;

/// Tests the validation of Retry tokens, and the table of used tokens that prevents replays. A
/// token with a connection ID of 20 bytes is 61 bytes long, so the tests use byte indexes up to 60.
final class RetryTokensTest {
  private static final long LIFETIME_MS = 5_000;
  private static final byte[] KEY = new byte[RetryTokens.KEY_LENGTH_BYTES];

  private final AtomicLong nowMs = new AtomicLong(1_000_000);
  private final RetryTokens tokens = new RetryTokens(KEY, LIFETIME_MS, nowMs::get);

  private static InetSocketAddress address(int lastOctet, int port) {
    try {
      return new InetSocketAddress(
          InetAddress.getByAddress(new byte[] {10, 0, 0, (byte) lastOctet}), port);
    } catch (UnknownHostException e) {
      throw new AssertionError(e);
    }
  }

  @Property(tries = 200)
  void aTokenIsValidOnlyForItsAddress(
      @ForAll @Size(max = 20) byte[] connectionId,
      @ForAll @IntRange(min = 1, max = 100) int lastOctet,
      @ForAll @IntRange(min = 1, max = 65_534) int port) {
    byte[] token = tokens.issue(address(lastOctet, port), connectionId);
    assertEquals(TokenVerdict.VALID, tokens.check(token, address(lastOctet, port)));
    assertEquals(TokenVerdict.BAD_MAC, tokens.check(token, address(lastOctet + 1, port)));
    assertEquals(TokenVerdict.BAD_MAC, tokens.check(token, address(lastOctet, port + 1)));
  }

  @Property(tries = 500)
  void rejectsAModifiedToken(
      @ForAll @Size(20) byte[] connectionId,
      @ForAll @IntRange(max = 60) int byteIndex,
      @ForAll @IntRange(max = 7) int bit) {
    byte[] token = tokens.issue(address(1, 1), connectionId);
    token[byteIndex] ^= (byte) (1 << bit);
    assertNotEquals(TokenVerdict.VALID, tokens.check(token, address(1, 1)));
  }

  @Property(tries = 50)
  void rejectsATruncatedToken(@ForAll @IntRange(max = 60) int length) {
    byte[] token = tokens.issue(address(1, 1), new byte[20]);
    assertNotEquals(TokenVerdict.VALID, tokens.check(Arrays.copyOf(token, length), address(1, 1)));
  }

  @Test
  void rejectsATokenIssuedWithAnotherKey() {
    byte[] key = KEY.clone();
    key[31] = 1;
    byte[] token = new RetryTokens(key, LIFETIME_MS, nowMs::get).issue(address(1, 1), new byte[8]);
    assertEquals(TokenVerdict.BAD_MAC, tokens.check(token, address(1, 1)));
  }

  @Test
  void aTokenExpires() {
    byte[] token = tokens.issue(address(1, 1), new byte[8]);
    nowMs.addAndGet(LIFETIME_MS);
    assertEquals(TokenVerdict.VALID, tokens.check(token, address(1, 1)));
    nowMs.incrementAndGet();
    assertEquals(TokenVerdict.EXPIRED, tokens.check(token, address(1, 1)));
  }

  @Test
  void usedTokensAreRememberedUntilTheyExpireAndNoLonger() {
    var usedTokens = new UsedTokens(2, nowMs::get);
    assertTrue(usedTokens.add(1, nowMs.get() + 10));
    assertTrue(usedTokens.add(2, nowMs.get() + 20));
    assertFalse(usedTokens.add(3, nowMs.get() + 30), "add must fail when the set is full");
    assertTrue(usedTokens.contains(1));
    nowMs.addAndGet(11);
    assertTrue(usedTokens.add(3, nowMs.get() + 30));
    assertFalse(usedTokens.contains(1));
    assertTrue(usedTokens.contains(2));
    assertEquals(2, usedTokens.size());
  }

  @FuzzTest
  void rejectsArbitraryBytes(byte[] token) {
    assertNotEquals(TokenVerdict.VALID, tokens.check(token, address(1, 1)));
  }
}
