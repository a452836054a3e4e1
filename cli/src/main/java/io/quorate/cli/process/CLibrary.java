package io.quorate.cli.process;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;

/// Looks up functions of the C library, so that Java code can call them.
final class CLibrary {
  private CLibrary() {}

  @SuppressWarnings("restricted") // the jar's manifest enables native access
  static MethodHandle function(
      String name, FunctionDescriptor signature, Linker.Option... options) {
    var linker = Linker.nativeLinker();
    return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), signature, options);
  }
}
