package org.vexor.solana.rpc;

import io.netty.handler.codec.http.HttpHeaders;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Parses the headers about the time, rate limits and proxies. An invalid value counts as absent.
final class ResponseHeaders {
  private static final Pattern DETAILS = Pattern.compile("; *details=\"([^\"]+)\"");

  private ResponseHeaders() {}

  /// Returns why a proxy has generated a response instead of the server (RFC 9209 §2.1.5).
  static Optional<String> proxyDetails(HttpHeaders headers) {
    return Optional.ofNullable(headers.get("Proxy-Status"))
        .map(DETAILS::matcher)
        .filter(Matcher::find)
        .map(details -> details.group(1));
  }

  static Optional<Instant> date(HttpHeaders headers) {
    return Optional.ofNullable(headers.get("Date")).flatMap(ResponseHeaders::parseDate);
  }

  /// Returns `Retry-After`, which is in seconds or a date (RFC 9110 §10.2.3); at least one second.
  ///
  /// @param clock replaces a missing `Date` header
  static Optional<Duration> retryAfter(HttpHeaders headers, InstantSource clock) {
    Optional<String> value = Optional.ofNullable(headers.get("Retry-After"));
    return value
        .filter(text -> text.matches("[0-9]{1,6}"))
        .map(Long::parseLong)
        .or(
            () ->
                value
                    .flatMap(ResponseHeaders::parseDate)
                    .map(until -> Duration.between(date(headers).orElseGet(clock::instant), until))
                    .map(Duration::toSeconds))
        .map(seconds -> Duration.ofSeconds(Math.max(1, seconds)));
  }

  /// Returns the number of calls of the request's method that the server allows in ten seconds, as
  /// Solana's public endpoints state it.
  static Optional<Integer> methodLimit(HttpHeaders headers) {
    return Optional.ofNullable(headers.get("x-ratelimit-method-limit"))
        .filter(text -> text.matches("[1-9][0-9]{0,5}"))
        .map(Integer::parseInt);
  }

  /// Whether the server says that the request's method has used up its own limit. Refused calls
  /// count too, so the remainder can be negative.
  static boolean isMethodExhausted(HttpHeaders headers) {
    return Optional.ofNullable(headers.get("x-ratelimit-method-remaining"))
        .filter(text -> text.matches("0|-[0-9]+"))
        .isPresent();
  }

  private static Optional<Instant> parseDate(String text) {
    try {
      return Optional.of(DateTimeFormatter.RFC_1123_DATE_TIME.parse(text, Instant::from));
    } catch (DateTimeParseException _) {
      return Optional.empty();
    }
  }
}
