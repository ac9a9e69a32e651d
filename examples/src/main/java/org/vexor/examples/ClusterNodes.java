package org.vexor.examples;

import java.util.concurrent.TimeUnit;
import org.vexor.gossip.Gossip;
import org.vexor.gossip.crds.SocketKey;
import org.vexor.gossip.node.KnownContact;

/// Joins gossip and prints the discovered nodes.
public final class ClusterNodes {
  public static void main(String[] arguments) throws InterruptedException {
    if (arguments.length != 2) {
      System.err.println("usage: ClusterNodes ENTRYPOINT SECONDS");
      System.exit(2);
    }
    try (var gossip = Gossip.join(arguments[0])) {
      TimeUnit.SECONDS.sleep(Long.parseLong(arguments[1]));
      for (KnownContact node : gossip.node().contacts()) {
        System.out.println(
            node.info().owner()
                + node.info().socket(SocketKey.GOSSIP).map(at -> " gossips on " + at).orElse(""));
      }
    }
  }
}
