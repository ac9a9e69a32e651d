package org.vexor.packet.doctor;

import org.vexor.linux.netlink.Link;
import org.vexor.linux.netlink.NetworkReader;
import org.vexor.packet.Endpoint;
import org.vexor.packet.xdp.firewall.Firewall;

/// Checks whether the host's firewall admits all datagrams to and from a UDP port.
final class FirewallFindings {
  private static final String TOPIC = "firewall";
  private static final String MEANING = "the rules apply unless AF_XDP is requested explicitly";

  private FirewallFindings() {}

  static Finding of(Link link, Endpoint bind) {
    Firewall firewall = Firewall.read();
    return firewall
        .refusal(NetworkReader.readOnce(), link, bind)
        .map(
            reason ->
                firewall.isKnown()
                    ? Finding.of(
                        TOPIC,
                        State.WARN,
                        reason.outcome(),
                        MEANING,
                        Remedy.advice(reason.remedy()))
                    : Finding.of(TOPIC, State.UNKNOWN, reason.outcome(), MEANING))
        .orElseGet(() -> Finding.of(TOPIC, State.OK, "admits UDP port " + bind.port(), MEANING));
  }
}
