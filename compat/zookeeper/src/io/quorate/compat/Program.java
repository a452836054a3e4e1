package io.quorate.compat;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.Callable;

/// A program with a leader and a standby, which ZooKeeper's protocol coordinates. A test gives it
/// one command in each line of its input.
public interface Program {
  /// Starts it.
  interface Starter {
    /// @param zooKeeper the addresses, as in a connect string
    Program start(String zooKeeper, Path directory) throws Exception;
  }

  /// Whether the process has a JAAS file. The program then logs in to ZooKeeper with Kerberos, and
  /// protects its znodes.
  static boolean isSecured() {
    return System.getProperty("java.security.auth.login.config") != null;
  }

  /// Names the leader together with its term, as far as the program has one.
  String leader() throws Exception;

  void write(String record) throws Exception;

  /// The number of records.
  long count() throws Exception;

  void stopLeader() throws Exception;

  /// Ends the process at the end of the input, or at the first failure.
  ///
  /// @param arguments the addresses and a directory for the data
  static void serve(String[] arguments, Starter starter) {
    try (var in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
      var program = starter.start(arguments[0], Path.of(arguments[1]));
      for (var line = in.readLine(); line != null; line = in.readLine()) {
        System.out.println("answer: " + answer(program, line));
      }
      Runtime.getRuntime().halt(0);
    } catch (Exception | Error e) {
      e.printStackTrace();
      Runtime.getRuntime().halt(1);
    }
  }

  private static Object answer(Program program, String command) throws Exception {
    switch (command) {
      case "leader":
        return patiently(program::leader);
      case "count":
        return patiently(program::count);
      case "stop leader":
        program.stopLeader();
        return "stopped";
      default:
        return patiently(() -> {
          program.write(command);
          return "written";
        });
    }
  }

  /// Repeats a call for up to two minutes.
  static <T> T patiently(Callable<T> call) throws Exception {
    for (long end = System.currentTimeMillis() + 120_000; ; Thread.sleep(200)) {
      try {
        return call.call();
      } catch (Exception e) {
        if (System.currentTimeMillis() > end) {
          throw e;
        }
      }
    }
  }
}
