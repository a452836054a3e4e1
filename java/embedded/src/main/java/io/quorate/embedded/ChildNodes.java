package io.quorate.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.embedded.Message.Kind;
import java.io.BufferedReader;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Nodes in a child process, for a program whose own Java is too old for them. [Host] is the other
/// side.
final class ChildNodes implements Nodes {
  private static final int EXIT_SECONDS = 10;

  private final Process process;
  private final BufferedReader answers;
  private final ChildLog log;
  private volatile List<Integer> numbers = List.of();
  private volatile List<String> addresses = List.of();
  private boolean isClosed;

  /// Starts the nodes, and waits until they serve requests.
  ///
  /// @param host the command that runs [Host]
  ChildNodes(ProcessBuilder host, Settings settings) throws IOException {
    process = host.start();
    answers = process.inputReader(UTF_8);
    log = ChildLog.follow(process.errorReader(UTF_8));
    try {
      call(new Message(Kind.START, settings.words()));
      readRoster();
    } catch (RuntimeException | IOException e) {
      end();
      throw e;
    }
  }

  private synchronized Message call(Message request) throws IOException {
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

  private void readRoster() throws IOException {
    numbers = call(Message.of(Kind.NUMBERS)).words().stream().map(Integer::valueOf).toList();
    addresses = call(Message.of(Kind.ADDRESSES)).words();
  }

  @Override
  public List<Integer> numbers() {
    return numbers;
  }

  @Override
  public List<String> addresses() {
    return addresses;
  }

  @Override
  public String peerUrl(int node) throws IOException {
    return call(Message.of(Kind.PEER_URL, node)).words().get(0);
  }

  @Override
  public synchronized void stop(int node) throws IOException {
    if (!isClosed) {
      call(Message.of(Kind.STOP, node));
    }
  }

  @Override
  public void restart(int node) throws IOException {
    call(Message.of(Kind.RESTART, node));
  }

  @Override
  public String prepareNext() throws IOException {
    return call(Message.of(Kind.PREPARE_NEXT)).words().get(0);
  }

  @Override
  public int startNext() throws IOException {
    try {
      return call(Message.of(Kind.START_NEXT)).number();
    } finally {
      readRoster(); // a node that fails to start is a member all the same
    }
  }

  @Override
  public void remove(int node) throws IOException {
    try {
      call(Message.of(Kind.REMOVE, node));
    } finally {
      readRoster();
    }
  }

  @Override
  public synchronized void close() throws IOException {
    isClosed = true;
    try {
      if (process.isAlive()) {
        call(Message.of(Kind.CLOSE));
      }
    } finally {
      end();
    }
  }

  /// Returns when the process has ended.
  private void end() {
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
