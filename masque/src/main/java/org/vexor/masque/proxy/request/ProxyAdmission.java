package org.vexor.masque.proxy.request;

import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.vexor.masque.forward.AbsoluteUrl;
import org.vexor.masque.forward.OriginHead;
import org.vexor.masque.http.FieldLines;
import org.vexor.masque.http.RequestHead;
import org.vexor.masque.http.ServerStream;
import org.vexor.masque.http.StreamError;
import org.vexor.masque.http.StreamListener;
import org.vexor.masque.proxy.access.AccessDecision;
import org.vexor.masque.proxy.access.PresentedCredentials;
import org.vexor.masque.proxy.limit.TunnelQuotas;
import org.vexor.masque.uri.UdpTarget;
import org.vexor.masque.uri.UriTemplate;
import org.vexor.quic.tls.PeerIdentity;

/// The proxy's admission control. It authenticates the client, validates the request head, and
/// reserves a tunnel in the quotas. Thread-safe.
public final class ProxyAdmission {
  /// The header fields that a request must not have if it uses the Capsule Protocol (RFC 9297
  /// §3.2).
  private static final Set<String> CONTENT_FIELDS =
      Set.of("content-length", "content-type", "transfer-encoding");

  private static final Refusal TUNNEL_LIMIT_REACHED =
      Refusal.of(RefusalReason.TOO_MANY_TUNNELS, "the proxy's tunnel limit is reached");
  private static final Refusal CLIENT_LIMIT_REACHED =
      Refusal.of(RefusalReason.TOO_MANY_TUNNELS_OF_CLIENT, "per-client tunnel limit reached");

  private final String proxyName;

  /// The name that this proxy adds to `Via`. A random suffix distinguishes it from other proxies
  /// with the same name.
  private final String pseudonym;

  private final TunnelQuotas quotas;
  private volatile ProxySettings settings;
  private volatile boolean draining;

  /// Creates the admission control, with no open tunnels.
  ///
  /// @param proxyName the proxy's name in `Proxy-Status` and `Via`
  public ProxyAdmission(String proxyName, ProxySettings settings) {
    this.proxyName = proxyName;
    this.pseudonym = proxyName + "-" + Integer.toHexString(new SecureRandom().nextInt());
    this.settings = settings;
    this.quotas = new TunnelQuotas(settings.limits());
  }

  /// The decision on a request for one target.
  public sealed interface Decision {
    /// The request is admitted.
    ///
    /// @param request the parsed request, with its quota permit
    record Admitted(TunnelRequest request) implements Decision {}

    /// The request is refused.
    record Refused(Refusal refusal) implements Decision {}
  }

  /// The decision on a CONNECT-IP or bound UDP request.
  public sealed interface IpDecision {
    /// The request is admitted.
    ///
    /// @param client the authenticated name; empty without authentication
    /// @param place the quota permit, to be closed when the tunnel ends
    record Admitted(String client, TunnelQuotas.Place place) implements IpDecision {}

    /// The request is refused.
    record Refused(Refusal refusal) implements IpDecision {}
  }

  /// Returns the proxy's name, as used in `Proxy-Status`.
  public String proxy() {
    return proxyName;
  }

  /// Returns the `Via` entries for forwarding this request, with this proxy's entry last (RFC 9110
  /// §7.6.3).
  public List<String> via(RequestHead head) {
    var hops = new ArrayList<>(head.fields().values("via"));
    hops.add("1.1 " + pseudonym);
    return hops;
  }

  /// Returns the quotas, which count the open tunnels.
  public TunnelQuotas quotas() {
    return quotas;
  }

  public ProxySettings settings() {
    return settings;
  }

  /// Applies new settings, like [#reload].
  public void settings(ProxySettings newSettings) {
    var _ = reload(newSettings);
  }

  /// Applies new settings, and ends the tunnels of clients whose credentials are no longer
  /// accepted.
  ///
  /// @return the number of ended tunnels for each such client
  public Map<String, Integer> reload(ProxySettings newSettings) {
    settings = newSettings;
    quotas.limits(newSettings.limits());
    return quotas.revoke(proof -> proof.isAcceptedBy(newSettings.access()));
  }

  /// Refuses all further requests.
  public void drain() {
    draining = true;
  }

  public boolean isDraining() {
    return draining;
  }

  /// Arranges for a tunnel to be aborted when its credentials are revoked.
  ///
  /// @param place the tunnel's quota permit
  /// @param listener the stream's listener, which is notified as if the client had reset the stream
  public static void abortOnRevocation(
      TunnelQuotas.Place place, ServerStream stream, StreamListener listener) {
    place.onRevocation(
        () ->
            stream
                .eventLoop()
                .execute(
                    () -> {
                      listener.aborted(StreamError.CANCELLED.http3());
                      stream.abort(StreamError.CANCELLED);
                    }));
  }

  /// Admits or refuses a request for a single target, and reserves quota if it is admitted.
  ///
  /// @param peer the client's TLS identity
  public Decision admit(RequestHead head, InetSocketAddress client, PeerIdentity peer) {
    ProxySettings currentSettings = settings;
    // In a forwarded HTTP request, `Authorization` is meant for the origin server.
    FieldLines fields =
        head.isForwardRequest() ? head.fields().without("authorization") : head.fields();
    AccessDecision access = currentSettings.access().authenticate(fields, peer);
    Optional<Refusal> refusal = refusal(head, access);
    return refusal.isPresent()
        ? new Decision.Refused(refusal.get())
        : admit(
            head, client, name(access), new PresentedCredentials(fields, peer), currentSettings);
  }

  /// Admits or refuses a request that has no single target (CONNECT-IP or bound UDP), and reserves
  /// quota if it is admitted.
  ///
  /// @param peer the client's TLS identity
  public IpDecision admitIp(RequestHead head, InetSocketAddress client, PeerIdentity peer) {
    AccessDecision access = settings.access().authenticate(head.fields(), peer);
    Optional<Refusal> refusal = refusal(head, access).or(() -> loopRefusal(head));
    if (refusal.isEmpty() && head.isConnectUdp() && !settings.isEnabled(TunnelProtocol.UDP)) {
      refusal = Optional.of(Refusal.of(RefusalReason.NOT_OFFERED, "UDP tunnels are not enabled"));
    }
    if (refusal.isEmpty()) {
      refusal = contentError(head).map(reason -> Refusal.of(RefusalReason.BAD_REQUEST, reason));
    }
    if (refusal.isPresent()) {
      return new IpDecision.Refused(refusal.get());
    }
    return switch (quotas.open(
        TunnelQuotas.client(name(access), client.getAddress()),
        new PresentedCredentials(head.fields(), peer))) {
      case TunnelQuotas.Outcome.Full _ -> new IpDecision.Refused(TUNNEL_LIMIT_REACHED);
      case TunnelQuotas.Outcome.ClientFull _ -> new IpDecision.Refused(CLIENT_LIMIT_REACHED);
      case TunnelQuotas.Outcome.Admitted admitted ->
          new IpDecision.Admitted(name(access), admitted.permit());
    };
  }

  /// Applies the checks that all request types share, and returns the refusal if one fails.
  private Optional<Refusal> refusal(RequestHead head, AccessDecision access) {
    if (draining) {
      return Optional.of(Refusal.of(RefusalReason.DRAINING, "the proxy is shutting down"));
    }
    if (!head.method().equals(RequestHead.CONNECT) && !head.isForwardRequest()) {
      return Optional.of(
          Refusal.of(
              RefusalReason.METHOD, "only CONNECT and forwarding of http:// URLs are supported"));
    }
    return switch (access) {
      case AccessDecision.Missing _ ->
          Optional.of(Refusal.of(RefusalReason.CREDENTIALS_MISSING, "authentication required"));
      case AccessDecision.Wrong _ ->
          Optional.of(
              Refusal.of(RefusalReason.CREDENTIALS_WRONG, "invalid or revoked credentials"));
      case AccessDecision.Granted _ -> Optional.empty();
    };
  }

  /// Returns the client's authenticated name, or an empty string if it has none.
  private static String name(AccessDecision access) {
    return access instanceof AccessDecision.Granted granted ? granted.name() : "";
  }

  /// Returns a refusal if the request's `Via` field shows that it has already passed this proxy.
  private Optional<Refusal> loopRefusal(RequestHead head) {
    return head.fields().values("via").stream().anyMatch(this::listsThisProxy)
        ? Optional.of(Refusal.of(RefusalReason.LOOP, "proxy loop detected"))
        : Optional.empty();
  }

  /// Validates an authenticated request for a single target, and reserves its quota. `name` is the
  /// client's authenticated name.
  private Decision admit(
      RequestHead head,
      InetSocketAddress client,
      String name,
      PresentedCredentials proof,
      ProxySettings currentSettings) {
    if (head.protocol().isPresent() && !head.isConnectUdp()) {
      return refused(RefusalReason.UNKNOWN_PROTOCOL, "this tunnel protocol is not enabled");
    }
    Optional<Refusal> loopRefusal = loopRefusal(head);
    if (loopRefusal.isPresent()) {
      return new Decision.Refused(loopRefusal.get());
    }
    TunnelProtocol protocol = head.isConnectUdp() ? TunnelProtocol.UDP : TunnelProtocol.TCP;
    if (!currentSettings.isEnabled(protocol)) {
      return refused(RefusalReason.NOT_OFFERED, protocol + " tunnels are not enabled");
    }
    Optional<String> error =
        head.isForwardRequest() ? OriginHead.validationError(head) : contentError(head);
    if (error.isPresent()) {
      return refused(RefusalReason.BAD_REQUEST, error.get());
    }
    String authority =
        head.isForwardRequest() ? AbsoluteUrl.target(head.authority()) : head.authority();
    UdpTarget.Parsed parsedTarget =
        head.isConnectUdp()
            ? parseUdpTarget(head, currentSettings.templates())
            : parseTcpTarget(authority);
    return switch (parsedTarget) {
      case UdpTarget.Parsed.Invalid invalid -> refused(RefusalReason.BAD_REQUEST, invalid.reason());
      case UdpTarget.Parsed.Valid valid ->
          switch (quotas.open(TunnelQuotas.client(name, client.getAddress()), proof)) {
            case TunnelQuotas.Outcome.Full _ -> new Decision.Refused(TUNNEL_LIMIT_REACHED);
            case TunnelQuotas.Outcome.ClientFull _ -> new Decision.Refused(CLIENT_LIMIT_REACHED);
            case TunnelQuotas.Outcome.Admitted admitted ->
                new Decision.Admitted(
                    new TunnelRequest(protocol, valid.target(), name, admitted.permit()));
          };
    };
  }

  /// Returns an error message if a tunnel request declares content, which it must not.
  /// `Content-Length: 0` is tolerated on plain CONNECT, because some libraries send it and it
  /// declares no content (RFC 9110 §8.6).
  private static Optional<String> contentError(RequestHead head) {
    boolean hasContent =
        head.isConnectTcp()
            ? head.fields().contains("transfer-encoding")
                || head.fields().values("content-length").stream()
                    .anyMatch(length -> !length.equals("0"))
            : CONTENT_FIELDS.stream().anyMatch(head.fields()::contains);
    return hasContent ? Optional.of("a tunnel request must not have content") : Optional.empty();
  }

  /// Returns whether a `Via` field value lists this proxy. Each comma-separated entry has the form
  /// `protocol name`, optionally followed by a comment.
  private boolean listsThisProxy(String via) {
    for (String hop : via.split(",", -1)) {
      // The words of the entry; the second is the name of a proxy.
      String[] words = hop.strip().split("\\s+", -1);
      if (words.length > 1
          && (words[1].equalsIgnoreCase(proxyName) || words[1].equalsIgnoreCase(pseudonym))) {
        return true;
      }
    }
    return false;
  }

  private static UdpTarget.Parsed parseUdpTarget(RequestHead head, List<UriTemplate> templates) {
    if (head.scheme().isEmpty() || head.authority().isEmpty()) {
      return new UdpTarget.Parsed.Invalid(":scheme and :authority are required");
    }
    for (UriTemplate template : templates) {
      Optional<Map<String, String>> values = template.match(head.path());
      if (values.isPresent()) {
        return UdpTarget.parse(
            values.get().getOrDefault(UriTemplate.TARGET_HOST, ""),
            values.get().getOrDefault(UriTemplate.TARGET_PORT, ""));
      }
    }
    return new UdpTarget.Parsed.Invalid("the path does not match the template");
  }

  private static UdpTarget.Parsed parseTcpTarget(String authority) {
    int colon = authority.lastIndexOf(':');
    if (colon < 1) {
      return new UdpTarget.Parsed.Invalid("the target is not HOST:PORT");
    }
    String host = authority.substring(0, colon);
    boolean bracketed = host.startsWith("[") && host.endsWith("]");
    if (bracketed == (host.indexOf(':') < 0)) {
      return new UdpTarget.Parsed.Invalid(
          "brackets are required for IPv6 addresses, and only for those");
    }
    return UdpTarget.parse(
        bracketed ? host.substring(1, host.length() - 1) : host, authority.substring(colon + 1));
  }

  private static Decision refused(RefusalReason reason, String details) {
    return new Decision.Refused(Refusal.of(reason, details));
  }
}
