package io.quorate.cli.process;

import static io.quorate.cli.process.CLibrary.call;
import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Starts a command with the file descriptors that this process has got from its caller, such as
/// the pipe of `<(…)`. [ProcessBuilder] cannot do that, because it closes all descriptors above 2.
final class Spawn {
  /// The numbers of the caller's descriptors, separated by spaces. The start script lists them,
  /// because a running JVM cannot tell them from its own.
  private static final String DESCRIPTORS = "quorate.descriptors";

  /// A bound for the number of the JVM's own descriptors, which have the lowest free numbers. A
  /// list of the open ones would miss those that other threads open meanwhile.
  private static final int MAX_OWN_DESCRIPTORS = 500;

  /// Enough bytes for each opaque struct of `spawn.h`, and for a `sigset_t`.
  private static final int STRUCT_BYTES = 1024;

  private static final short POSIX_SPAWN_SETSIGMASK = 8;
  private static final int ENOEXEC = 8;

  private Spawn() {}

  /// Starts a child process, which the caller must [reap][Subreaper#reap].
  ///
  /// @throws IOException if the program is missing, or cannot be executed
  static ProcessHandle start(List<String> command, Map<String, String> environment)
      throws IOException {
    try (var arena = Arena.ofConfined()) {
      var spawn = function("posix_spawnp", ADDRESS, ADDRESS, ADDRESS, ADDRESS, ADDRESS, ADDRESS);
      var pid = arena.allocate(JAVA_INT);
      var actions = closingOwnDescriptors(arena);
      var attributes = unblockingSignals(arena);
      var variables = variables(environment, arena);
      // A shell runs a script without a first line of `#!`, as with execvp(3).
      var inShell =
          Stream.concat(Stream.of("/bin/sh", "-c", "exec \"$0\" \"$@\""), command.stream());
      int error = ENOEXEC;
      for (var words : List.of(command, inShell.toList())) {
        if (error == ENOEXEC) {
          var arguments = array(words.stream().map(arena::allocateFrom).toList(), arena);
          var program = arguments.get(ADDRESS, 0);
          error = call(spawn, pid, program, actions, attributes, arguments, variables);
        }
      }
      call(function("posix_spawn_file_actions_destroy", ADDRESS), actions);
      call(function("posix_spawnattr_destroy", ADDRESS), attributes);
      if (error != 0) {
        throw new IOException("cannot run \"%s\": %s".formatted(command.getFirst(), reason(error)));
      }
      return ProcessHandle.of(pid.get(JAVA_INT, 0)).orElseThrow();
    }
  }

  private static MemorySegment closingOwnDescriptors(Arena arena) {
    var actions = arena.allocate(STRUCT_BYTES, Long.BYTES);
    call(function("posix_spawn_file_actions_init", ADDRESS), actions);
    var duplicate = function("posix_spawn_file_actions_adddup2", ADDRESS, JAVA_INT, JAVA_INT);
    var close = function("posix_spawn_file_actions_addclose", ADDRESS, JAVA_INT);
    var ofCaller = List.of(System.getProperty(DESCRIPTORS, "").split(" "));
    IntStream.iterate(3, number -> number + 1)
        .filter(number -> !ofCaller.contains(Integer.toString(number)))
        .limit(MAX_OWN_DESCRIPTORS)
        .forEach(number -> {
          // The number is opened first, because POSIX lets the closing of a free number fail.
          call(duplicate, actions, 0, number);
          call(close, actions, number);
        });
    return actions;
  }

  /// Returns attributes that clear the signal mask, because the JVM's threads block SIGQUIT.
  private static MemorySegment unblockingSignals(Arena arena) {
    var attributes = arena.allocate(STRUCT_BYTES, Long.BYTES);
    var noSignals = arena.allocate(STRUCT_BYTES, Long.BYTES);
    call(function("posix_spawnattr_init", ADDRESS), attributes);
    call(function("posix_spawnattr_setsigmask", ADDRESS, ADDRESS), attributes, noSignals);
    call(
        function("posix_spawnattr_setflags", ADDRESS, JAVA_SHORT),
        attributes,
        POSIX_SPAWN_SETSIGMASK);
    return attributes;
  }

  /// Encodes an environment. A variable that this process has too keeps its bytes, which need not
  /// be valid UTF-8.
  @SuppressWarnings("restricted") // the jar's manifest enables native access
  private static MemorySegment variables(Map<String, String> environment, Arena arena) {
    var pointer = CLibrary.symbol("environ").reinterpret(ADDRESS.byteSize());
    var own = pointer.get(ADDRESS, 0).reinterpret(Long.MAX_VALUE);
    var bytes = new HashMap<String, MemorySegment>();
    for (int i = 0; own.getAtIndex(ADDRESS, i).address() != 0; i++) {
      bytes.put(text(own.getAtIndex(ADDRESS, i)), own.getAtIndex(ADDRESS, i));
    }
    return array(
        environment.entrySet().stream()
            .map(each ->
                bytes.computeIfAbsent(each.getKey() + "=" + each.getValue(), arena::allocateFrom))
            .toList(),
        arena);
  }

  /// Returns an array of pointers that ends with a null pointer.
  private static MemorySegment array(List<MemorySegment> pointers, Arena arena) {
    var array = arena.allocate(ADDRESS, pointers.size() + 1L);
    for (int i = 0; i < pointers.size(); i++) {
      array.setAtIndex(ADDRESS, i, pointers.get(i));
    }
    return array;
  }

  private static String reason(int error) {
    var strerror = CLibrary.function("strerror", FunctionDescriptor.of(ADDRESS, JAVA_INT));
    try {
      return text((MemorySegment) strerror.invokeExact(error));
    } catch (Throwable e) {
      throw new IllegalStateException("cannot call strerror", e);
    }
  }

  @SuppressWarnings("restricted") // the jar's manifest enables native access
  private static String text(MemorySegment pointer) {
    return pointer.reinterpret(Long.MAX_VALUE).getString(0);
  }

  private static MethodHandle function(String name, MemoryLayout... parameters) {
    return CLibrary.function(name, FunctionDescriptor.of(JAVA_INT, parameters));
  }
}
