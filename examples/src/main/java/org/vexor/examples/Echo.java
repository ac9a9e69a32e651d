package org.vexor.examples;

import org.vexor.packet.UdpPort;

/// A UDP echo server.
public final class Echo {
  public static void main(String[] arguments) {
    if (arguments.length != 1) {
      System.err.println("usage: Echo ADDRESS:PORT");
      System.exit(2);
    }
    try (var udp =
        UdpPort.open(
            arguments[0],
            (port, datagram) ->
                port.send(
                    datagram.segment(), datagram.offset(), datagram.length(), datagram.source()))) {
      System.out.println(
          "echo on " + udp.port().localEndpoint() + " over " + udp.report().backend());
      udp.run();
    }
  }
}
