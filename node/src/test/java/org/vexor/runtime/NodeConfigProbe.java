package org.vexor.runtime;

import org.vexor.runtime.finality.ChainLimits;

/// Gives other packages' tests the settings of a node whose effect takes too long to observe.

public final class NodeConfigProbe {
  private NodeConfigProbe() {}

  public static long ledgerBytes(NodeContext node) {
    return node.config.ledgerBytes;
  }

  public static ChainLimits chainLimits(NodeContext node) {
    return node.config.repair;
  }
}
