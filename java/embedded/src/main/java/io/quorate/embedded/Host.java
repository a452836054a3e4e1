package io.quorate.embedded;

import static io.quorate.embedded.Message.Kind.BAD_ARGUMENT;
import static io.quorate.embedded.Message.Kind.DONE;
import static io.quorate.embedded.Message.Kind.FAILED;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// The child process that runs the nodes for [ChildNodes] or [ChildMember]. It reads requests from
/// stdin, answers on stdout, and logs to stderr. It ends when stdin does, so it does not outlive a
/// killed parent.
final class Host {
  private static final int SIGNAL_GRACE_SECONDS = 30;

  private final CountDownLatch ended = new CountDownLatch(1);
  private @Nullable Nodes nodes;
  private @Nullable Member member;

  private Host() {}

  public static void main(String[] arguments) throws IOException {
    var host = new Host();
    Runtime.getRuntime().addShutdownHook(new Thread(host::awaitEnd));
    try {
      host.serve();
    } finally {
      host.ended.countDown();
    }
    System.exit(0);
  }

  /// Delays the exit after a signal until the parent has finished. Ctrl-C reaches both processes,
  /// and the parent may need the nodes while it shuts down.
  private void awaitEnd() {
    try {
      if (!ended.await(SIGNAL_GRACE_SECONDS, TimeUnit.SECONDS)) {
        LoggerFactory.getLogger(Host.class)
            .warn("a signal may end the nodes before the program that uses them");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void serve() throws IOException {
    var in = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    try {
      for (var request = Message.read(in); request != null; request = Message.read(in)) {
        answer(request).write(System.out);
      }
    } finally {
      if (nodes != null) {
        nodes.close();
      }
      if (member != null) {
        member.close();
      }
    }
  }

  private Message answer(Message request) {
    try {
      if (request.kind() == Message.Kind.START) {
        nodes = new LocalNodes(Settings.of(request.words()));
        return Message.of(DONE);
      } else if (request.kind() == Message.Kind.START_MEMBER) {
        member = new JvmMember(request.words());
        return Message.of(DONE, member.address());
      }
      return member == null ? run(requireNonNull(nodes), request) : run(member, request);
    } catch (IllegalArgumentException e) {
      return Message.of(BAD_ARGUMENT, describe(e));
    } catch (IOException | RuntimeException | LinkageError e) {
      return Message.of(FAILED, e);
    }
  }

  private static String describe(Exception failure) {
    return failure.getMessage() == null ? failure.toString() : failure.getMessage();
  }

  private static Message run(Member member, Message request) throws IOException {
    return switch (request.kind()) {
      case IS_READY -> Message.of(DONE, member.isReady());
      case FAILURE -> new Message(DONE, member.failure().stream().toList());
      default -> throw new IllegalStateException(request.kind() + " is not a request to a member");
    };
  }

  private static Message run(Nodes nodes, Message request) throws IOException {
    switch (request.kind()) {
      case NUMBERS -> {
        return Message.of(DONE, nodes.numbers().toArray());
      }
      case ADDRESSES -> {
        return new Message(DONE, nodes.addresses());
      }
      case PEER_URL -> {
        return Message.of(DONE, nodes.peerUrl(request.number()));
      }
      case PREPARE_NEXT -> {
        return Message.of(DONE, nodes.prepareNext());
      }
      case START_NEXT -> {
        return Message.of(DONE, nodes.startNext());
      }
      case STOP -> nodes.stop(request.number());
      case RESTART -> nodes.restart(request.number());
      case REMOVE -> nodes.remove(request.number());
      case CLOSE -> nodes.close();
      default -> throw new IllegalStateException(request.kind() + " is not a request");
    }
    return Message.of(DONE);
  }
}
