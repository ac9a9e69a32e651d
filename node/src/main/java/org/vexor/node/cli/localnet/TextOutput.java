package org.vexor.node.cli.localnet;

import java.io.PrintWriter;
import java.net.InetSocketAddress;
import org.vexor.localnet.Consensus;
import org.vexor.localnet.Localnet;
import org.vexor.localnet.LocalnetOptions;
import org.vexor.localnet.LocalnetSummary;

/// The base class of the human-readable localnet outputs. It prints the banner and the summary;
/// subclasses print the slots.
abstract class TextOutput implements LocalnetOutput {
  private final PrintWriter out;
  private int nodes;
  private long nominalSlots;
  private String entrypoint = "";
  private Consensus consensus = Consensus.TOWER;

  TextOutput(PrintWriter out) {
    this.out = out;
  }

  final PrintWriter out() {
    return out;
  }

  @Override
  public void prepare(LocalnetOptions options) {
    out.println(Text.prepare(options));
    out.flush();
  }

  @Override
  public void start(LocalnetOptions options, Localnet localnet) {
    nodes = options.nodes();
    nominalSlots = options.slots();
    consensus = options.rules().consensus();
    entrypoint = localnet.entrypoint().toString();
    Text.start(options, localnet).forEach(out::println);
    out.flush();
  }

  @Override
  public void discovered(long elapsedNs) {
    out.println(Text.discovered(nodes, elapsedNs));
    out.println(Text.header(consensus));
    out.flush();
  }

  @Override
  public void rpc(InetSocketAddress address) {
    Text.rpc(address, entrypoint).forEach(out::println);
    out.flush();
  }

  @Override
  public void end(LocalnetSummary summary) {
    Text.summary(summary, nominalSlots).forEach(out::println);
    out.flush();
  }
}
