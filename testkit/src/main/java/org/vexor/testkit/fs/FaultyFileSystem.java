package org.vexor.testkit.fs;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.nio.file.WatchService;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.nio.file.spi.FileSystemProvider;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A view of the default file system whose reads and writes can be made to fail. It skips fsync(2),
/// so it is also faster. Thread-safe.
///
/// ```
/// var disk = new FaultyFileSystem();
/// var store = ShredStore.open(disk.wrap(directory), options);
/// disk.inject((operation, file) -> { throw new IOException("Input/output error"); });
/// ```
public final class FaultyFileSystem extends FileSystem {
  /// The kind of an access.
  public enum Operation {
    /// Opening a file read-only, reading from a file, or listing a directory.
    READ,
    /// Opening a file for writing, or writing, truncating, creating, renaming or deleting one.
    WRITE
  }

  /// Decides which accesses fail.
  @FunctionalInterface
  public interface Fault {
    Fault NONE = (_, _) -> {};

    /// Called before each access, on the accessing thread. An exception fails the access.
    ///
    /// @param file a path of the default file system
    void before(Operation operation, Path file) throws IOException;
  }

  private static final FileSystem DEFAULT = FileSystems.getDefault();

  private final FaultyProvider provider = new FaultyProvider(this);
  volatile long maxUsableBytes = Long.MAX_VALUE;
  private volatile Fault fault = Fault.NONE;
  private volatile Fault statFault = Fault.NONE;

  /// Creates a file system without faults.
  public FaultyFileSystem() {}

  /// Replaces the current fault. It also applies to files that are already open.
  public void inject(Fault newFault) {
    fault = newFault;
  }

  /// Replaces the fault of checking a file, reading its attributes or reading its directory entry,
  /// which [#inject] does not affect.
  public void injectIntoStat(Fault newFault) {
    statFault = newFault;
  }

  void beforeStat(Path file) throws IOException {
    statFault.before(Operation.READ, unwrap(file));
  }

  void before(Operation operation, Path file) throws IOException {
    fault.before(operation, unwrap(file));
  }

  /// Returns this file system's view of a path of the default file system.
  public Path wrap(Path path) {
    return (Path)
        Proxy.newProxyInstance(
            FaultyFileSystem.class.getClassLoader(),
            new Class<?>[] {Path.class},
            new PathHandler(this, unwrap(path)));
  }

  static Path unwrap(Path path) {
    return Proxy.isProxyClass(path.getClass())
        ? ((PathHandler) Proxy.getInvocationHandler(path)).delegate()
        : path;
  }

  /// Forwards the methods of a path to its counterpart in the default file system.
  private record PathHandler(FaultyFileSystem fileSystem, Path delegate)
      implements InvocationHandler {
    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments)
        throws Throwable {
      if (method.getName().equals("getFileSystem")) {
        return fileSystem;
      }
      for (int i = 0; arguments != null && i < arguments.length; i++) {
        arguments[i] = arguments[i] instanceof Path path ? unwrap(path) : arguments[i];
      }
      try {
        Object result = method.invoke(delegate, arguments);
        return result instanceof Path path ? fileSystem.wrap(path) : result;
      } catch (InvocationTargetException e) {
        throw e.getTargetException();
      }
    }
  }

  @Override
  public FileSystemProvider provider() {
    return provider;
  }

  @Override
  public void close() {}

  @Override
  public boolean isOpen() {
    return true;
  }

  @Override
  public boolean isReadOnly() {
    return false;
  }

  @Override
  public String getSeparator() {
    return DEFAULT.getSeparator();
  }

  @Override
  public Iterable<Path> getRootDirectories() {
    throw new UnsupportedOperationException();
  }

  /// Limits the usable space that file stores report. Writes are not affected.
  public void limitUsableSpace(long bytes) {
    maxUsableBytes = bytes;
  }

  @Override
  public Iterable<FileStore> getFileStores() {
    return DEFAULT.getFileStores();
  }

  @Override
  public Set<String> supportedFileAttributeViews() {
    return DEFAULT.supportedFileAttributeViews();
  }

  @Override
  public Path getPath(String first, String... more) {
    return wrap(DEFAULT.getPath(first, more));
  }

  @Override
  public PathMatcher getPathMatcher(String syntaxAndPattern) {
    PathMatcher matcher = DEFAULT.getPathMatcher(syntaxAndPattern);
    return path -> matcher.matches(unwrap(path));
  }

  @Override
  public UserPrincipalLookupService getUserPrincipalLookupService() {
    return DEFAULT.getUserPrincipalLookupService();
  }

  @Override
  public WatchService newWatchService() {
    throw new UnsupportedOperationException();
  }
}
