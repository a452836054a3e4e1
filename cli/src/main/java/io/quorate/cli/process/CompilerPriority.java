package io.quorate.cli.process;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Gives the threads that serve requests priority over the JVM's optimizing compiler, which is busy
/// for the first half minute under load. The compiler still gets a tenth of a busy processor.
///
/// The JVM's option `-XX:CompilerThreadPriority` is no alternative: it would also slow the quick
/// compiler, whose code is needed at once.
///
/// This class can only change compiler threads that already run. So the launcher makes the JVM
/// start all of them at its start.
public final class CompilerPriority {
  private static final Logger LOG = LoggerFactory.getLogger(CompilerPriority.class);
  private static final Path THREADS = Path.of("/proc/self/task");
  // On Linux, `setpriority` with `PRIO_PROCESS` also accepts the id of a single thread.
  private static final int PRIO_PROCESS = 0;
  private static final int STEPS = 10;

  private CompilerPriority() {}

  /// Lowers the priority of the optimizing compiler's threads. This has no effect on systems other
  /// than Linux.
  public static void lower() {
    if (!Files.isDirectory(THREADS)) {
      return;
    }
    try (var threads = Files.newDirectoryStream(THREADS)) {
      var setPriority = setPriority();
      for (var thread : threads) {
        // the file's format is: ID (NAME) STATE …
        var stat = Files.readString(thread.resolve("stat"));
        if (stat.contains("(C2 ")) {
          int id = Integer.parseInt(thread.getFileName().toString());
          int niceness =
              Integer.parseInt(stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1)[16]);
          int _ = (int) setPriority.invokeExact(PRIO_PROCESS, id, niceness + STEPS);
        }
      }
    } catch (Throwable e) {
      // catches Throwable, which invokeExact declares
      LOG.debug("cannot lower the compiler's priority", e);
    }
  }

  @SuppressWarnings("restricted") // native access is enabled in the manifest
  private static MethodHandle setPriority() throws IOException {
    var linker = Linker.nativeLinker();
    var function = linker.defaultLookup().find("setpriority");
    return linker.downcallHandle(
        function.orElseThrow(() -> new IOException("no setpriority")),
        FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT));
  }
}
