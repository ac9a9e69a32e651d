package org.vexor.masque.http;

import java.util.function.Consumer;
import org.vexor.masque.uri.UdpTarget;
import org.vexor.masque.uri.UriTemplate;

/// A health probe: a tunnel request with the header field `Vexor-Probe`, which the client cancels
/// after the response. Vexor's proxy responds as it would to the request, but relays nothing, and
/// neither counts nor logs it; the field in the response says so. Other proxies ignore the field.
///
/// @param isUdp true for CONNECT-UDP, false for CONNECT
public record ProbeRequest(boolean isUdp, UdpTarget target) {
  /// The target of a probe that tests only admission: the discard port of an address that is
  /// reserved for documentation (RFC 5737).
  public static final UdpTarget NO_TARGET = UdpTarget.of("192.0.2.1:9");

  private static final String FIELD = "vexor-probe";

  /// Adds the probe's header field.
  public static FieldLines mark(FieldLines fields) {
    return fields.with(FIELD, "?1");
  }

  public static boolean isMarked(FieldLines fields) {
    return fields.contains(FIELD);
  }

  /// Creates the request.
  ///
  /// @param fields additional header fields, such as credentials
  public RequestHead head(UriTemplate template, FieldLines fields) {
    return isUdp
        ? RequestHead.connectUdp(template.authority(), template.path(target), mark(fields))
        : RequestHead.connectTcp(target.toString(), mark(fields));
  }

  /// Returns a handler that reports the outcome of a probe and cancels its stream.
  public static ResponseHandler handler(
      Consumer<ResponseHead> onResponse, Consumer<RequestFailure> onFailure) {
    return new ResponseHandler() {
      @Override
      public StreamListener response(RequestStream stream, ResponseHead head) {
        stream.abort(StreamError.CANCELLED);
        onResponse.accept(head);
        return NoopStreamListener.STREAM;
      }

      @Override
      public void failed(RequestFailure failure) {
        onFailure.accept(failure);
      }
    };
  }
}
