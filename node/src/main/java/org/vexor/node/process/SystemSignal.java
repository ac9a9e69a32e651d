package org.vexor.node.process;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;

/// Installs signal handlers. `sun.misc.Signal` is not a supported API, so it is called by
/// reflection.
public final class SystemSignal {
  private static final System.Logger LOG = System.getLogger(SystemSignal.class.getName());

  private SystemSignal() {}

  /// Runs `action` on a signal handler thread whenever the signal arrives. If the JVM cannot catch
  /// the signal, a warning is logged and the default action remains.
  ///
  /// @param name the signal name without `SIG`, such as `HUP`
  public static void on(String name, Runnable action) {
    try {
      Class<?> signalClass = Class.forName("sun.misc.Signal");
      Class<?> handlerClass = Class.forName("sun.misc.SignalHandler");
      Object handlerProxy =
          Proxy.newProxyInstance(
              handlerClass.getClassLoader(),
              new Class<?>[] {handlerClass},
              (self, method, arguments) -> {
                if (method.getName().equals("handle")) {
                  action.run();
                }
                return null;
              });
      Object signalInstance = signalClass.getConstructor(String.class).newInstance(name);
      Object _ =
          signalClass
              .getMethod("handle", signalClass, handlerClass)
              .invoke(null, signalInstance, handlerProxy);
    } catch (ReflectiveOperationException | IllegalArgumentException e) {
      Throwable cause = e instanceof InvocationTargetException inner ? inner.getCause() : e;
      LOG.log(
          System.Logger.Level.WARNING, "SIG" + name + " cannot be caught on this JVM: " + cause);
    }
  }
}
