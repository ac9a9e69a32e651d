package org.vexor.linux;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.charset.Charset;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Recognizes the C library's error texts in any language. The JDK reports most errors only by that
/// text, which glibc translates. Thread-safe.
public final class LibcMessages {
  private static final System.Logger LOG = System.getLogger(LibcMessages.class.getName());
  private static final int MAX_BYTES = 1_024;
  private static final Map<String, String> TRANSLATIONS = new ConcurrentHashMap<>();

  private static final Pattern NATIVE_CALL = Pattern.compile("^\\w+\\(\\.\\.\\) failed[^:]*: ");

  private LibcMessages() {}

  /// Removes the prefix that Netty's epoll transport adds to an error text.
  public static String withoutCall(String message) {
    return NATIVE_CALL.matcher(message).replaceFirst("");
  }

  /// Returns whether the message of `failure` or of a cause [#contains] this text.
  public static boolean isCausedBy(@Nullable Throwable failure, String english) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (contains(String.valueOf(cause.getMessage()), english)) {
        return true;
      }
    }
    return false;
  }

  /// Returns whether `failure` or a cause is EMFILE, which a `KernelException` reports by name.
  public static boolean isCausedByFileLimit(Throwable failure) {
    return isCausedBy(failure, "Too many open files") || isCausedBy(failure, "failed: EMFILE");
  }

  /// Returns whether `message` contains an error text or its translation.
  ///
  /// @param english the whole text of strerror(3) or gai_strerror(3)
  public static boolean contains(String message, String english) {
    return message.contains(english)
        || message.contains(TRANSLATIONS.computeIfAbsent(english, LibcMessages::translate));
  }

  private static String translate(String english) {
    try (Arena arena = Arena.ofConfined()) {
      Linker linker = Linker.nativeLinker();
      MethodHandle dgettext =
          linker.downcallHandle(
              linker.defaultLookup().findOrThrow("dgettext"),
              FunctionDescriptor.of(ADDRESS, ADDRESS, ADDRESS));
      MemorySegment text =
          ((MemorySegment)
                  dgettext.invokeExact(arena.allocateFrom("libc"), arena.allocateFrom(english)))
              .reinterpret(MAX_BYTES);
      // getString supports only the standard charsets, and ISO 8859-1 preserves the bytes.
      byte[] bytes = text.getString(0, ISO_8859_1).getBytes(ISO_8859_1);
      return new String(bytes, Charset.forName(System.getProperty("native.encoding")));
    } catch (Throwable e) {
      LOG.log(System.Logger.Level.DEBUG, "the C library's translations are unavailable", e);
      return english;
    }
  }
}
