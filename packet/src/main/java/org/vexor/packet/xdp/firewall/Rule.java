package org.vexor.packet.xdp.firewall;

import java.util.List;
import java.util.Set;

/// A rule of nftables or iptables, reduced to what decides the fate of a UDP datagram.
///
/// @param target the chain of a jump or goto
/// @param source the rule and its chain, for messages
record Rule(List<Condition> conditions, Action action, String target, String source) {
  enum Action {
    CONTINUE,
    ACCEPT,
    RETURN,
    JUMP,
    GOTO,
    /// Sets the packet's mark, which can select another route for an outgoing datagram.
    MARK,
    /// Exempts the packet from connection tracking.
    NOTRACK,
    /// Drops, rejects or diverts the datagram, or is not understood.
    DROP;

    private static final Set<String> PASSIVE_TARGETS =
        Set.of("LOG NFLOG AUDIT TRACE CONNMARK CT CHECKSUM CLASSIFY DSCP TOS".split(" "));

    /// Returns the action of an iptables target that is not a chain.
    static Action ofTarget(String target) {
      return switch (target) {
        case "ACCEPT", "MASQUERADE" -> ACCEPT;
        case "RETURN" -> RETURN;
        case "MARK" -> MARK;
        case "NOTRACK" -> NOTRACK;
        default -> PASSIVE_TARGETS.contains(target) ? CONTINUE : DROP;
      };
    }
  }

  enum Field {
    FAMILY,
    PROTOCOL,
    SOURCE,
    DESTINATION,
    SOURCE_PORT,
    DESTINATION_PORT,
    INPUT_INTERFACE,
    OUTPUT_INTERFACE,
    /// The state in connection tracking.
    STATE,
    /// The type of the route to the destination, such as `local`.
    DESTINATION_TYPE,
    /// The type of the link-layer destination, such as `broadcast`.
    PACKET_TYPE,
    /// Whether there is a route back to the source: `true` or `false`.
    REVERSE_PATH,
    UNKNOWN
  }

  /// Holds if the field has one of the values or, if negated, none of them. Values have the
  /// notation of iptables, such as `10.0.0.0/8` and `9000:9100`.
  record Condition(Field field, boolean isNegated, List<String> values) {
    static final String UNKNOWN_VALUE = "?";
    static final Condition UNKNOWN = is(Field.UNKNOWN, UNKNOWN_VALUE);

    /// Selects packets with an IPv6 routing header, which is like selecting another protocol.
    static final Condition ROUTING_HEADER = is(Field.PROTOCOL, "ipv6-route");

    static Condition is(Field field, String value) {
      return new Condition(field, false, List.of(value));
    }
  }
}
