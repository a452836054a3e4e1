package io.quorate.embedded;

import io.quorate.embedded.Message.Kind;
import java.io.IOException;
import java.util.List;

/// The nodes of an embedded cluster, run in a child process because the program's own Java is too
/// old for them. This class sends requests to [Host], which runs in the child.
final class ChildNodes implements Nodes {
  private final Child child;
  private volatile List<Integer> numbers = List.of();
  private volatile List<String> addresses = List.of();
  private boolean isClosed;

  /// Starts the nodes, and waits until they serve requests.
  ///
  /// @param host the command that runs [Host]
  ChildNodes(ProcessBuilder host, Settings settings) throws IOException {
    child = new Child(host);
    try {
      child.call(new Message(Kind.START, settings.words()));
      readRoster();
    } catch (RuntimeException | IOException e) {
      child.end();
      throw e;
    }
  }

  private void readRoster() throws IOException {
    numbers = child.call(Message.of(Kind.NUMBERS)).words().stream().map(Integer::valueOf).toList();
    addresses = child.call(Message.of(Kind.ADDRESSES)).words();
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
    return child.call(Message.of(Kind.PEER_URL, node)).words().get(0);
  }

  @Override
  public synchronized void stop(int node) throws IOException {
    if (!isClosed) {
      child.call(Message.of(Kind.STOP, node));
    }
  }

  @Override
  public void restart(int node) throws IOException {
    child.call(Message.of(Kind.RESTART, node));
  }

  @Override
  public String prepareNext() throws IOException {
    return child.call(Message.of(Kind.PREPARE_NEXT)).words().get(0);
  }

  @Override
  public int startNext() throws IOException {
    try {
      return child.call(Message.of(Kind.START_NEXT)).number();
    } finally {
      // the list of nodes is read even after a failure, because a node that fails to start has
      // still become a member
      readRoster();
    }
  }

  @Override
  public void remove(int node) throws IOException {
    try {
      child.call(Message.of(Kind.REMOVE, node));
    } finally {
      readRoster();
    }
  }

  @Override
  public synchronized void close() throws IOException {
    isClosed = true;
    try {
      if (child.isAlive()) {
        child.call(Message.of(Kind.CLOSE));
      }
    } finally {
      child.end();
    }
  }
}
