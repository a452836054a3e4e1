package io.quorate.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.util.concurrent.TimeUnit;

/// The parent's handle on the child process that runs [Host].
final class Child {
  private static final int EXIT_SECONDS = 10;

  private final Process process;
  private final BufferedReader answers;
  private final ChildLog log;

  /// Starts the child process.
  ///
  /// @param host the command that runs [Host]
  Child(ProcessBuilder host) throws IOException {
    process = host.start();
    answers = process.inputReader(UTF_8);
    log = ChildLog.follow(process.errorReader(UTF_8));
  }

  boolean isAlive() {
    return process.isAlive();
  }

  synchronized Message call(Message request) throws IOException {
    Message answer;
    try {
      request.write(process.getOutputStream());
      answer = Message.read(answers);
    } catch (IOException e) {
      throw new IOException(describeEnd(), e);
    }
    if (answer == null) {
      throw new IOException(describeEnd());
    }
    return switch (answer.kind()) {
      case DONE -> answer;
      case BAD_ARGUMENT -> throw new IllegalArgumentException(answer.words().get(0));
      default -> throw new IOException(answer.words().get(0));
    };
  }

  private String describeEnd() {
    end();
    return "the process of the nodes has ended with exit code %s; its last output was:%n%s"
        .formatted(process.exitValue(), log.lastLines());
  }

  /// Ends the child process by closing its input, and waits until it has exited. The process is
  /// killed if it does not exit in time.
  void end() {
    try {
      process.getOutputStream().close();
    } catch (IOException e) {
      process.destroyForcibly();
    }
    process.onExit().completeOnTimeout(process, EXIT_SECONDS, TimeUnit.SECONDS).join();
    if (process.isAlive()) {
      process.destroyForcibly().onExit().join();
    }
  }
}
