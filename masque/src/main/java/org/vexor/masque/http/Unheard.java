package org.vexor.masque.http;

import io.netty.buffer.ByteBuf;

/// A listener that ignores all events, as for a refused request.
public enum Unheard implements StreamListener {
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
