package org.vexor.turbine.tvu;

/// Runs all stages of a [TvuReceiver] on one thread.
record SharedAgent(ReceiveAgent receive, LoadShedder shedder, VerifyStage verify) implements Stage {
  @Override
  public int doWork() {
    return receive.doWork() + shedder.drain() + verify.poll();
  }

  @Override
  public String roleName() {
    return "tvu";
  }

  /// Verifies the queued shreds, abandons all open slots and closes the engine.
  @Override
  public void onClose() {
    try {
      shedder.finish();
      verify.finish();
    } finally {
      receive.onClose();
    }
  }
}
