package org.vexor.linux.ethtool;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.apiguardian.api.API;

/// A change to an interface setting, which [#close] reverts. Thread-safe.
///
/// A killed process leaves the change in place, so log [#former()] to let an operator undo it.
///
/// @param <T> the type of the setting
@API(status = API.Status.MAINTAINED)
public final class SettingChange<T> implements AutoCloseable {
  private final T former;
  private final Consumer<T> restore;
  private final AtomicBoolean restored = new AtomicBoolean();

  SettingChange(T former, Consumer<T> restore) {
    this.former = former;
    this.restore = restore;
  }

  /// Returns the previous value.
  public T former() {
    return former;
  }

  /// Restores the previous value. Idempotent.
  ///
  /// @throws org.vexor.linux.KernelException if the driver rejects it, or ENODEV if the interface
  ///   no longer exists
  @Override
  public void close() {
    if (restored.compareAndSet(false, true)) {
      restore.accept(former);
    }
  }
}
