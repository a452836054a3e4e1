package io.quorate.embedded;

import io.quorate.client.InProcessPort;
import io.quorate.embedded.Message.Kind;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// An embedded cluster member that runs in a child process, because the program's own Java is too
/// old to run a node.
final class ChildMember implements Member {
  private final Child child;
  private final String address;
  private volatile boolean isClosed;

  /// Starts a node in a child process, and returns as soon as the node listens.
  ///
  /// @param host the command that runs [Host]
  ChildMember(ProcessBuilder host, List<String> flags) throws IOException {
    child = new Child(host);
    try {
      address = child.call(new Message(Kind.START_MEMBER, flags)).words().get(0);
    } catch (RuntimeException | IOException e) {
      child.end();
      throw e;
    }
  }

  @Override
  public String address() {
    return address;
  }

  @Override
  public boolean isReady() throws IOException {
    return Boolean.parseBoolean(child.call(Message.of(Kind.IS_READY)).words().get(0));
  }

  @Override
  public Optional<String> failure() {
    try {
      return child.call(Message.of(Kind.FAILURE)).words().stream().findFirst();
    } catch (IOException e) {
      return isClosed ? Optional.empty() : Optional.of(String.valueOf(e.getMessage()));
    }
  }

  @Override
  public Optional<InProcessPort> port() {
    return Optional.empty();
  }

  /// Stops the node by closing the input of the child process, which then shuts its node down.
  @Override
  public void close() {
    isClosed = true;
    child.end();
  }
}
