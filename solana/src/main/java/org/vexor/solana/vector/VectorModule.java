package org.vexor.solana.vector;

/// Detects and loads the incubating Vector API module.
public final class VectorModule {
  private static final String NAME = "jdk.incubator.vector";
  private static final boolean IS_USABLE = load();

  private VectorModule() {}

  /// Returns whether the Vector API can be used. That is the case if the JVM was started with
  /// `--add-modules jdk.incubator.vector`, or if the module can be loaded now. Loading requires the
  /// manifest or `--add-exports` to export `java.base/jdk.internal.module`; it prints no incubator
  /// warning and keeps CDS archives usable. Thread-safe. The first call logs why the API cannot be
  /// used.
  ///
  /// Returns false without the C2 compiler (`-XX:TieredStopAtLevel=1`, `-Xint`), where vector
  /// operations are not intrinsified and run about 100 times slower than scalar loops.
  public static boolean isUsable() {
    return IS_USABLE;
  }

  private static boolean load() {
    String mode = System.getProperty("java.vm.info", "");
    if (mode.contains("emulated-client") || mode.contains("interpreted mode")) {
      // Not a warning, since these options ask for slower code.
      logFallback(
          System.Logger.Level.INFO,
          "the C2 compiler is disabled; remove -XX:TieredStopAtLevel or -Xint");
      return false;
    }
    if (ModuleLayer.boot().findModule(NAME).isPresent()) {
      return true;
    }
    try {
      Object module =
          Class.forName("jdk.internal.module.Modules")
              .getMethod("loadModule", String.class)
              .invoke(null, NAME);
      return module != null;
    } catch (ReflectiveOperationException | RuntimeException _) {
      // The package is not exported, or the runtime lacks the module.
      logFallback(
          System.Logger.Level.WARNING,
          "the Vector API is not loaded; start Java with --add-modules " + NAME);
      return false;
    }
  }

  private static void logFallback(System.Logger.Level level, String reason) {
    System.getLogger(VectorModule.class.getName())
        .log(level, "erasure coding and hashing use slower scalar code, because " + reason);
  }
}
