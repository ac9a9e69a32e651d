package org.vexor.bench.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.rocksdb.CompactionOptionsFIFO;
import org.rocksdb.CompactionStyle;
import org.rocksdb.CompressionType;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/// Adapts RocksDB, with its write-ahead log and FIFO compaction, which is its cheapest. Compression
/// is off, because shreds do not compress.
final class RocksDbBackend implements StoreBackend {
  private static final long WRITE_BUFFER_BYTES = 64L << 20;

  static {
    RocksDB.loadLibrary();
  }

  private final Options options;
  private final CompactionOptionsFIFO fifo;
  private final WriteOptions write = new WriteOptions();
  private final WriteBatch batch = new WriteBatch();
  private final RocksDB database;

  RocksDbBackend(Path directory, long maxBytes) throws IOException {
    fifo = new CompactionOptionsFIFO().setMaxTableFilesSize(maxBytes);
    options =
        new Options()
            .setCreateIfMissing(true)
            .setCompressionType(CompressionType.NO_COMPRESSION)
            .setWriteBufferSize(WRITE_BUFFER_BYTES)
            .setCompactionStyle(CompactionStyle.FIFO)
            .setCompactionOptionsFIFO(fifo);
    try {
      database = RocksDB.open(options, directory.toString());
    } catch (RocksDBException e) {
      throw new IOException(directory + ": " + e.getMessage(), e);
    }
  }

  /// Big-endian, so that keys sort by slot.
  private static byte[] key(long slot, int index) {
    return ByteBuffer.allocate(Long.BYTES + Integer.BYTES).putLong(slot).putInt(index).array();
  }

  @Override
  public void add(long slot, int index, byte[] shred) throws IOException {
    try {
      batch.put(key(slot, index), shred);
    } catch (RocksDBException e) {
      throw new IOException(e);
    }
  }

  @Override
  public void commit() throws IOException {
    try {
      database.write(write, batch);
      batch.clear();
    } catch (RocksDBException e) {
      throw new IOException(e);
    }
  }

  @Override
  public boolean has(long slot, int index) throws IOException {
    try {
      return database.get(key(slot, index)) != null;
    } catch (RocksDBException e) {
      throw new IOException(e);
    }
  }

  @Override
  public void close() throws IOException {
    commit();
    database.close();
    batch.close();
    write.close();
    options.close();
    fifo.close();
  }
}
