package io.quorate.cli.process;

import static io.quorate.cli.process.CLibrary.call;
import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;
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

  private static final int POSIX_SPAWN_SETSIGMASK = 8;
  private static final int ENOEXEC = 8;

  private Spawn() {}

  /// Starts a child process, which the caller must [reap][Subreaper#reap].
  ///
  /// @throws IOException if the program is missing, or cannot be executed
  static ProcessHandle start(List<String> command, Map<String, String> environment)
      throws IOException {
    try (var arena = Arena.ofConfined()) {
      var pid = arena.allocate(JAVA_INT);
      long actions = closingOwnDescriptors(arena);
      long attributes = unblockingSignals(arena);
      long variables = variables(environment, arena).address();
      ToIntFunction<Stream<String>> spawn =
          words -> {
            var arguments = array(words.map(arena::allocateFrom).toList(), arena);
            long program = arguments.get(ADDRESS, 0).address();
            return (int)
                call(
                    "posix_spawnp",
                    pid.address(),
                    program,
                    actions,
                    attributes,
                    arguments.address(),
                    variables);
          };
      int error = spawn.applyAsInt(command.stream());
      if (error == ENOEXEC) {
        // A shell runs a script that does not begin with `#!`, as with execvp(3).
        var shell = Stream.of("/bin/sh", "-c", "exec \"$0\" \"$@\"");
        error = spawn.applyAsInt(Stream.concat(shell, command.stream()));
      }
      call("posix_spawn_file_actions_destroy", actions);
      call("posix_spawnattr_destroy", attributes);
      if (error != 0) {
        var reason = text(MemorySegment.ofAddress(call("strerror", error)));
        throw new IOException("cannot run \"%s\": %s".formatted(command.getFirst(), reason));
      }
      return ProcessHandle.of(pid.get(JAVA_INT, 0)).orElseThrow();
    }
  }

  private static long closingOwnDescriptors(Arena arena) {
    long actions = newStruct(arena);
    call("posix_spawn_file_actions_init", actions);
    var ofCaller = List.of(System.getProperty(DESCRIPTORS, "").split(" "));
    IntStream.iterate(3, number -> number + 1)
        .filter(number -> !ofCaller.contains(Integer.toString(number)))
        .limit(MAX_OWN_DESCRIPTORS)
        .forEach(number -> {
          // The number is opened first, because POSIX lets the closing of a free number fail.
          call("posix_spawn_file_actions_adddup2", actions, 0, number);
          call("posix_spawn_file_actions_addclose", actions, number);
        });
    return actions;
  }

  /// Returns attributes that clear the signal mask, because the JVM's threads block SIGQUIT.
  private static long unblockingSignals(Arena arena) {
    long attributes = newStruct(arena);
    call("posix_spawnattr_init", attributes);
    call("posix_spawnattr_setsigmask", attributes, newStruct(arena));
    call("posix_spawnattr_setflags", attributes, POSIX_SPAWN_SETSIGMASK);
    return attributes;
  }

  private static long newStruct(Arena arena) {
    return arena.allocate(STRUCT_BYTES, Long.BYTES).address();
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

  @SuppressWarnings("restricted") // the jar's manifest enables native access
  private static String text(MemorySegment pointer) {
    return pointer.reinterpret(Long.MAX_VALUE).getString(0);
  }
}
