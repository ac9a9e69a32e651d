package org.vexor.masque.bind;

import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.vexor.masque.field.BareItem;
import org.vexor.masque.field.CapsuleProtocol;
import org.vexor.masque.field.FieldItem;
import org.vexor.masque.field.StructuredFields;
import org.vexor.masque.http.FieldLines;
import org.vexor.masque.http.RequestHead;
import org.vexor.masque.http.ResponseHead;
import org.vexor.masque.http.StreamError;
import org.vexor.masque.http.UdpFlow;
import org.vexor.masque.uri.UdpTarget;
import org.vexor.masque.uri.UriTemplate;
import org.vexor.packet.Endpoint;

/// How a port at the proxy is asked for and granted; and the client's side of what follows.
public final class BoundRequest {
  /// In place of a target's host and port: everybody.
  public static final String ANY = "*";

  private static final String BIND = "connect-udp-bind";
  private static final String PUBLIC_ADDRESS = "proxy-public-address";

  /// The client's only context, of any peer. Its numbers are even.
  private static final long CONTEXT = 2;

  private BoundRequest() {}

  /// Asks for one.
  ///
  /// @param extra credentials, and what else is to be sent along
  public static RequestHead head(UriTemplate template, FieldLines extra) {
    String path =
        template.expand(Map.of(UriTemplate.TARGET_HOST, ANY, UriTemplate.TARGET_PORT, ANY));
    return RequestHead.connectUdp(
        template.authority(), path, extra.with(BIND, CapsuleProtocol.VALUE));
  }

  /// Whether a request asks for one, whatever its path says.
  public static boolean isOne(RequestHead head) {
    return head.isConnectUdp() && CapsuleProtocol.isSet(head.fields().values(BIND));
  }

  /// Grants one.
  ///
  /// @param addresses where others reach the client, at most one of each IP version
  public static ResponseHead granted(List<Endpoint> addresses) {
    List<String> texts =
        addresses.stream()
            .map(address -> new BareItem.StringItem(address.toString()).toString())
            .toList();
    return ResponseHead.tunnel(
        FieldLines.EMPTY
            .with(BIND, CapsuleProtocol.VALUE)
            .with(PUBLIC_ADDRESS, String.join(", ", texts)));
  }

  /// Where others reach the client; none when the proxy granted something else.
  public static List<Endpoint> publicAddresses(ResponseHead head) {
    var found = new ArrayList<Endpoint>();
    if (head.isSuccess() && CapsuleProtocol.isSet(head.fields().values(BIND))) {
      String joined = String.join(",", head.fields().values(PUBLIC_ADDRESS));
      for (FieldItem item : StructuredFields.list(joined).orElse(List.of())) {
        address(item).ifPresent(found::add);
      }
    }
    return List.copyOf(found);
  }

  private static Optional<Endpoint> address(FieldItem item) {
    if (item.value() instanceof BareItem.StringItem(String text)) {
      try {
        UdpTarget target = UdpTarget.of(text);
        return target.address().map(address -> Endpoint.of(address, target.port()));
      } catch (IllegalArgumentException _) {
        return Optional.empty();
      }
    }
    return Optional.empty();
  }

  /// The client: from now on payloads begin with a [PeerHeader], both ways.
  public static void begin(UdpFlow flow) {
    flow.useContext(CONTEXT);
    say(flow, new BindCapsule.Assign(CONTEXT, Optional.empty()));
  }

  private static void say(UdpFlow flow, BindCapsule capsule) {
    flow.stream().write(capsule.encode(flow.stream().allocator()));
    flow.flush();
  }

  /// The client: takes what the proxy says of contexts. Those of its own are declined, as the one
  /// of all peers does.
  ///
  /// @return whether it is well-formed
  public static boolean received(UdpFlow flow, long type, ByteBuf value) {
    Optional<BindCapsule> capsule = BindCapsule.read(type, value);
    return switch (capsule.orElse(new BindCapsule.Ack(0))) {
      case BindCapsule.Ack ack -> ack.context() == CONTEXT;
      case BindCapsule.Close close -> {
        if (close.context() == CONTEXT) {
          flow.abort(
              StreamError.CANCELLED, "the proxy rejected the uncompressed context of bound UDP");
        }
        yield close.context() != 0;
      }
      case BindCapsule.Assign assign -> {
        boolean odd = (assign.context() & 1) != 0;
        if (odd) {
          say(flow, new BindCapsule.Close(assign.context()));
        }
        yield odd && assign.peer().isPresent();
      }
    };
  }
}
