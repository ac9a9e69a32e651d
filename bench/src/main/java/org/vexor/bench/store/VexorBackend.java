package org.vexor.bench.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import org.vexor.turbine.shred.ShredLayout;
import org.vexor.turbine.store.ShredStore;
import org.vexor.turbine.store.StoreOptions;

/// Adapts Vexor's ledger.
final class VexorBackend implements StoreBackend {
  private final ShredStore store;

  VexorBackend(Path directory, long maxBytes) throws IOException {
    store = ShredStore.open(directory, StoreOptions.ofBytes(maxBytes));
  }

  @Override
  public void add(long slot, int index, byte[] shred) throws IOException {
    store.append(slot, shred, 0, shred.length);
  }

  @Override
  public void commit() throws IOException {
    store.commit();
  }

  @Override
  public boolean has(long slot, int index) throws IOException {
    boolean[] found = {false};
    int _ =
        store
            .content()
            .read(
                slot,
                (timeNs, shred) ->
                    found[0] |=
                        ByteBuffer.wrap(shred)
                                .order(ByteOrder.LITTLE_ENDIAN)
                                .getInt(ShredLayout.INDEX_OFFSET)
                            == index);
    return found[0];
  }

  @Override
  public void close() throws IOException {
    store.close();
  }
}
