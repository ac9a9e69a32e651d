package org.vexor.quic.admission;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.quic.QuicTokenHandler;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.function.LongSupplier;

/// Applies admission control to one server channel. Netty calls this token handler for each Initial
/// packet that belongs to no connection. Event loop only.
///
/// Netty creates the connection right after the gate has admitted it, so the gate keeps the
/// connection's admission ticket until [#claim] is called. If creating the connection fails, the
/// unclaimed ticket is released when the next Initial packet arrives.
public final class AdmissionGate implements QuicTokenHandler {
  /// The maximum token length that Netty passes to this handler. It equals the minimum size of an
  /// Initial packet, so that tokens issued by other servers are not too long either.
  private static final int MAX_TOKEN_BYTES = 1_200;

  private final AdmissionControl control;
  private final RetryTokens tokens;
  private final UsedTokens usedTokens;
  private final int connectionIdBytes;
  private Optional<AdmissionControl.Ticket> unclaimed = Optional.empty();

  private AdmissionGate(
      AdmissionControl control, RetryTokens tokens, UsedTokens usedTokens, int connectionIdBytes) {
    this.control = control;
    this.tokens = tokens;
    this.usedTokens = usedTokens;
    this.connectionIdBytes = connectionIdBytes;
  }

  /// The factory for the gates of one server. The gates share the token key, the limits and the
  /// table of used tokens, which prevents replays.
  public static final class Maker {
    /// The capacity of the table of used tokens, per allowed connection. It is greater than 1
    /// because many clients can connect and disconnect within a token's lifetime.
    private static final int USED_TOKENS_PER_CONNECTION = 8;

    private final AdmissionControl control;
    private final UsedTokens usedTokens;
    private final byte[] key = new byte[RetryTokens.KEY_LENGTH_BYTES];
    private final LongSupplier monotonicMs;

    /// Creates a factory with a new random token key, so tokens do not survive a restart.
    ///
    /// @param monotonicMs a monotonic clock in milliseconds, for the lifetime of tokens
    public Maker(AdmissionControl control, SecureRandom random, LongSupplier monotonicMs) {
      this.control = control;
      this.monotonicMs = monotonicMs;
      this.usedTokens =
          new UsedTokens(USED_TOKENS_PER_CONNECTION * control.limits().connections(), monotonicMs);
      random.nextBytes(key);
    }

    /// Creates the gate of a channel.
    ///
    /// @param connectionIdBytes the length of the connection IDs that the channel's codec issues
    public AdmissionGate gate(int connectionIdBytes) {
      var tokens = new RetryTokens(key, control.limits().tokenLifetime().toMillis(), monotonicMs);
      return new AdmissionGate(control, tokens, usedTokens, connectionIdBytes);
    }
  }

  /// Removes and returns the ticket of the connection that was just admitted. Call it once, when
  /// the connection is registered.
  public Optional<AdmissionControl.Ticket> claim() {
    Optional<AdmissionControl.Ticket> claimed = unclaimed;
    unclaimed = Optional.empty();
    return claimed;
  }

  /// Handles an Initial packet without a token. Either admits the client and returns false, or
  /// writes a Retry token to `out` and returns true.
  @Override
  public boolean writeToken(ByteBuf out, ByteBuf connectionId, InetSocketAddress address) {
    claim().ifPresent(AdmissionControl.Ticket::release);
    if (!needsRetry(address)) {
      unclaimed = control.admit(address.getAddress());
      if (unclaimed.isPresent()) {
        return false;
      }
    }
    out.writeBytes(tokens.issue(address, ByteBufUtil.getBytes(connectionId)));
    control.add(AdmissionOutcome.RETRY_SENT);
    return true;
  }

  private boolean needsRetry(InetSocketAddress address) {
    return control.limits().retry() == RetryPolicy.ALWAYS
        || control.underLoad()
        || control.exceededLimit(address.getAddress()).isPresent();
  }

  @Override
  public TokenValidationResult validateToken(
      ByteBuf token, InetSocketAddress address, ByteBuf connectionId) {
    claim().ifPresent(AdmissionControl.Ticket::release);
    byte[] bytes = ByteBufUtil.getBytes(token);
    Optional<AdmissionOutcome> refusal =
        connectionId.readableBytes() == connectionIdBytes
            ? checkAndUseToken(bytes, address)
            : Optional.of(AdmissionOutcome.TOKEN_MALFORMED);
    if (refusal.isPresent()) {
      control.add(refusal.get());
      return TokenValidationResult.invalidToken();
    }
    unclaimed = control.admit(address.getAddress());
    return unclaimed.isPresent()
        ? TokenValidationResult.odcidFromToken(RetryTokens.CONNECTION_ID_OFFSET)
        : TokenValidationResult.invalidToken();
  }

  /// Returns whether a token is malformed, or was not issued by this server to this address. Such a
  /// token is counted, and the caller must treat it as absent (RFC 9000 §8.1.3).
  public boolean isForeign(ByteBuf token, InetSocketAddress address) {
    TokenVerdict verdict = tokens.check(ByteBufUtil.getBytes(token), address);
    if (verdict == TokenVerdict.VALID || verdict == TokenVerdict.EXPIRED) {
      return false;
    }
    control.add(
        verdict == TokenVerdict.MALFORMED
            ? AdmissionOutcome.TOKEN_MALFORMED
            : AdmissionOutcome.TOKEN_NOT_OURS);
    return true;
  }

  /// Checks a token and the connection limits, and returns the reason to refuse the client, if any.
  /// The token is marked as used only if all checks pass, so that a client refused by a limit can
  /// send it again.
  private Optional<AdmissionOutcome> checkAndUseToken(byte[] token, InetSocketAddress address) {
    return switch (tokens.check(token, address)) {
      case MALFORMED -> Optional.of(AdmissionOutcome.TOKEN_MALFORMED);
      case BAD_MAC -> Optional.of(AdmissionOutcome.TOKEN_NOT_OURS);
      case EXPIRED -> Optional.of(AdmissionOutcome.TOKEN_EXPIRED);
      case VALID -> {
        long tag = RetryTokens.tag(token);
        if (usedTokens.contains(tag)) {
          yield Optional.of(AdmissionOutcome.TOKEN_REPLAYED);
        }
        Optional<AdmissionOutcome> limitOutcome = control.exceededLimit(address.getAddress());
        if (limitOutcome.isPresent()) {
          yield limitOutcome;
        }
        yield usedTokens.add(tag, RetryTokens.expiryMs(token))
            ? Optional.empty()
            : Optional.of(AdmissionOutcome.TOKEN_MEMORY_FULL);
      }
    };
  }

  /// Rejects every token. Netty never calls this overload; it calls [#validateToken(ByteBuf,
  /// InetSocketAddress, ByteBuf)] instead.
  @Override
  public int validateToken(ByteBuf token, InetSocketAddress address) {
    return -1;
  }

  /// Returns the maximum token length. Netty drops packets with a longer token without calling this
  /// handler.
  @Override
  public int maxTokenLength() {
    return MAX_TOKEN_BYTES;
  }
}
