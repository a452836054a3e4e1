package io.quorate.cli.process;

import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Looks up functions of the C library, so that Java code can call them.
final class CLibrary {
  private static final Map<String, MemorySegment> SYMBOLS = new ConcurrentHashMap<>();

  /// Holds the handle of [#call], so that only a process which needs it links it.
  private static final class Shared {
    @SuppressWarnings("restricted") // the jar's manifest enables native access
    static final MethodHandle HANDLE =
        Linker.nativeLinker()
            .downcallHandle(
                FunctionDescriptor.of(
                    JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG));
  }

  private CLibrary() {}

  @SuppressWarnings("restricted") // the jar's manifest enables native access
  static MethodHandle function(
      String name, FunctionDescriptor signature, Linker.Option... options) {
    return Linker.nativeLinker().downcallHandle(symbol(name), signature, options);
  }

  static MemorySegment symbol(String name) {
    return Linker.nativeLinker().defaultLookup().findOrThrow(name);
  }

  /// Calls a function with up to six arguments, each an integer or an address. All these calls
  /// share one method handle, because linking one takes tens of milliseconds. That works because
  /// 64-bit platforms pass such arguments in registers. The caller casts a result of the type
  /// `int`.
  static long call(String name, long... arguments) {
    var all = Arrays.copyOf(arguments, 6);
    var function = SYMBOLS.computeIfAbsent(name, CLibrary::symbol);
    try {
      return (long)
          Shared.HANDLE.invokeExact(function, all[0], all[1], all[2], all[3], all[4], all[5]);
    } catch (Throwable e) {
      throw new IllegalStateException("cannot call " + name, e);
    }
  }
}
