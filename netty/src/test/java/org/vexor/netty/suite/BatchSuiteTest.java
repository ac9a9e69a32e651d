package org.vexor.netty.suite;

import org.vexor.packet.batch.BatchEngine;

/// Runs Netty's datagram test suite on [BatchEngine].
final class BatchSuiteTest extends DatagramSuite {
  @Override
  Loops servers() {
    return new Loops(() -> new BatchEngine(OPTIONS));
  }
}
