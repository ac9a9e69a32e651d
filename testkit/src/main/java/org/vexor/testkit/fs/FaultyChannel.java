package org.vexor.testkit.fs;

import static org.vexor.testkit.fs.FaultyFileSystem.Operation.READ;
import static org.vexor.testkit.fs.FaultyFileSystem.Operation.WRITE;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Path;

/// An open file of a [FaultyFileSystem].
final class FaultyChannel extends FileChannel {
  private final FaultyFileSystem fileSystem;
  private final Path file;
  private final FileChannel channel;

  FaultyChannel(FaultyFileSystem fileSystem, Path file, FileChannel channel) {
    this.fileSystem = fileSystem;
    this.file = file;
    this.channel = channel;
  }

  @Override
  public int read(ByteBuffer target) throws IOException {
    fileSystem.before(READ, file);
    return channel.read(target);
  }

  @Override
  public long read(ByteBuffer[] targets, int offset, int length) throws IOException {
    fileSystem.before(READ, file);
    return channel.read(targets, offset, length);
  }

  @Override
  public int read(ByteBuffer target, long position) throws IOException {
    fileSystem.before(READ, file);
    return channel.read(target, position);
  }

  @Override
  public long transferTo(long position, long count, WritableByteChannel target) throws IOException {
    fileSystem.before(READ, file);
    return channel.transferTo(position, count, target);
  }

  @Override
  public int write(ByteBuffer source) throws IOException {
    fileSystem.before(WRITE, file);
    return channel.write(source);
  }

  @Override
  public long write(ByteBuffer[] sources, int offset, int length) throws IOException {
    fileSystem.before(WRITE, file);
    return channel.write(sources, offset, length);
  }

  @Override
  public int write(ByteBuffer source, long position) throws IOException {
    fileSystem.before(WRITE, file);
    return channel.write(source, position);
  }

  @Override
  public long transferFrom(ReadableByteChannel source, long position, long count)
      throws IOException {
    fileSystem.before(WRITE, file);
    return channel.transferFrom(source, position, count);
  }

  @Override
  public long position() throws IOException {
    return channel.position();
  }

  @Override
  public long size() throws IOException {
    return channel.size();
  }

  @Override
  public FileLock lock(long position, long size, boolean isShared) throws IOException {
    return channel.lock(position, size, isShared);
  }

  @Override
  public FileLock tryLock(long position, long size, boolean isShared) throws IOException {
    return channel.tryLock(position, size, isShared);
  }

  @Override
  public FileChannel position(long position) throws IOException {
    channel.position(position);
    return this;
  }

  @Override
  public FileChannel truncate(long size) throws IOException {
    fileSystem.before(WRITE, file);
    channel.truncate(size);
    return this;
  }

  @Override
  public void force(boolean includesMetadata) {}

  @Override
  public MappedByteBuffer map(MapMode mode, long position, long size) {
    throw new UnsupportedOperationException("faults cannot be injected into a mapped file");
  }

  @Override
  protected void implCloseChannel() throws IOException {
    channel.close();
  }
}
