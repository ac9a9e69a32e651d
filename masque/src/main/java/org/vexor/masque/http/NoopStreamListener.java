package org.vexor.masque.http;

import io.netty.buffer.ByteBuf;

/// A no-op stream listener, for streams whose events are irrelevant, such as that of a refused
/// request.
public enum NoopStreamListener implements StreamListener {
  STREAM;

  @Override
  public void data(ByteBuf bytes) {}

  @Override
  public void finished() {}

  @Override
  public void aborted(long code) {}

  @Override
  public void closed() {}
}
