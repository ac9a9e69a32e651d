package org.vexor.examples;

import java.util.List;
import org.vexor.packet.DatagramHandler;
import org.vexor.packet.Endpoint;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PortOptions;
import org.vexor.packet.select.PacketEngines;
import org.vexor.packet.select.Selection;

/// A UDP echo server with two ports, which several threads share.
public final class ThreadedEcho {
  public static void main(String[] arguments) throws InterruptedException {
    if (arguments.length != 3) {
      System.err.println("usage: ThreadedEcho THREADS ADDRESS:PORT ADDRESS:PORT");
      System.exit(2);
    }
    var addresses = List.of(Endpoint.parse(arguments[1]), Endpoint.parse(arguments[2]));
    DatagramHandler echo =
        (port, datagram) ->
            port.send(datagram.segment(), datagram.offset(), datagram.length(), datagram.source());
    List<PacketEngine> engines =
        PacketEngines.openGroup(
            Selection.automatic(addresses.getFirst()), Integer.parseInt(arguments[0]));
    for (PacketEngine engine : engines) {
      addresses.forEach(address -> engine.open(PortOptions.bind(address).withReusePort(), echo));
      Thread.ofPlatform().daemon().start(() -> serve(engine));
    }
    IO.println(engines.size() + " threads over " + engines.getFirst().report().toText());
    while (true) {
      Thread.sleep(1000);
      for (PacketPort port : engines.stream().flatMap(engine -> engine.ports().stream()).toList()) {
        var counters = port.counters();
        IO.println(
            port.localEndpoint() + " received " + counters.received() + ", " + counters.drops());
      }
    }
  }

  private static void serve(PacketEngine engine) {
    while (true) {
      if (engine.doWork() == 0) {
        engine.await(100_000_000);
      }
    }
  }
}
