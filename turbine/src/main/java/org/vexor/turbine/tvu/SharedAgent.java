package org.vexor.turbine.tvu;

/// Runs all stages of a [TvuReceiver] on one thread.
record SharedAgent(ReceiveAgent receive, VerifyStage verify) implements Stage {
  @Override
  public int doWork() {
    return verify.poll(receive.doWork(), VerifyAgent.MAX_SHREDS_PER_POLL);
  }

  @Override
  public String roleName() {
    return "tvu";
  }

  /// Abandons all open slots and closes the engine.
  @Override
  public void onClose() {
    try {
      verify.finish();
    } finally {
      receive.onClose();
    }
  }
}
