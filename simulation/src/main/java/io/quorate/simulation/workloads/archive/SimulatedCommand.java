package io.quorate.simulation.workloads.archive;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import io.quorate.api.quorate.BackupsGrpc;
import io.quorate.api.quorate.ReadLogRequest;
import io.quorate.api.quorate.ReadLogResponse;
import io.quorate.api.quorate.SaveBackupRequest;
import io.quorate.api.quorate.SaveBackupResponse;
import io.quorate.archive.write.BaseWriter;
import io.quorate.archive.write.Loop;
import io.quorate.archive.write.Source;
import io.quorate.base.Bytes;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;
import io.quorate.services.rpc.StreamRpc;
import io.quorate.simulation.workloads.BackupCall;
import io.quorate.simulation.world.Caller;
import io.quorate.simulation.world.Draw;
import io.quorate.simulation.world.SimulatedHost;
import io.quorate.simulation.world.World;
import java.io.IOException;
import java.util.OptionalInt;
import java.util.function.Consumer;

/// Simulates one process of `quorate backup run`: its loop, and its calls to the nodes. The command
/// may reach all nodes even while the network between them is cut.
final class SimulatedCommand implements Loop, Source {
  private static final long MILLISECOND = 1_000_000;
  private static final long TIMEOUT_MILLIS = 2_000;
  private static final long SAVE_MILLIS = 65_000;

  private final SimulatedBackup backup;
  private final World world;
  private final Caller caller;
  private final Draw draw;
  private boolean isOver;

  /// The node to which calls go unless they name a node. As in the real client, another node is
  /// chosen after a failure.
  private int preferred;

  SimulatedCommand(SimulatedBackup backup, World world, Caller caller, Draw draw) {
    this.backup = backup;
    this.world = world;
    this.caller = caller;
    this.draw = draw;
  }

  void end() {
    isOver = true;
  }

  @Override
  public long now() {
    return backup.now();
  }

  @Override
  public long elapsed() {
    return backup.elapsed();
  }

  @Override
  public void after(long millis, Runnable action) {
    world
        .timeline()
        .in(
            millis * MILLISECOND,
            () -> {
              try {
                if (!isOver) {
                  action.run();
                }
              } catch (SimulatedFiles.KilledException e) {
                backup.kill();
              }
            });
  }

  @Override
  public void info(String line) {
    backup.log(line);
  }

  @Override
  public void warn(String line) {
    backup.log(line);
  }

  @Override
  public void fail(String why) {
    end();
    backup.onRefusal(why);
  }

  @Override
  public int nodes() {
    return world.hosts().size();
  }

  @Override
  public void read(
      OptionalInt node,
      ReadLogRequest request,
      Consumer<ReadLogResponse> then,
      Consumer<String> failed) {
    if (backup.isStalled(request.getGroup())) {
      after(100, () -> failed.accept("the test has stalled this group"));
      return;
    }
    var host = world.host(node.orElse(preferred) % nodes());
    var call = new Call(host, request.getWaitMillis() + TIMEOUT_MILLIS, failed);
    Consumer<Bytes> answered =
        bytes -> call.end(() -> then.accept(parse(ReadLogResponse.parser(), bytes)));
    caller.call(
        host,
        BackupsGrpc.getReadLogMethod().getFullMethodName(),
        Rpc.Metadata.NONE,
        request,
        Rpc.Reply.of(answered, why -> call.fail(why.text())));
  }

  @Override
  public void save(BaseWriter writer, Runnable then, Consumer<String> failed) {
    if (backup.areBasesStalled()) {
      after(100, () -> failed.accept("the test has stalled the bases"));
      return;
    }
    // Like the real client, the command skips the nodes that are down.
    var host = world.host(preferred % nodes());
    for (int next = 1; next < nodes() && !host.isUp(); next++) {
      host = world.host((preferred + next) % nodes());
    }
    var stream = new Save(new Call(host, SAVE_MILLIS, failed), writer, then);
    caller.open(
        host,
        BackupCall.METHOD,
        SaveBackupRequest.getDefaultInstance(),
        () -> stream,
        StreamRpc.Requests::onEnd);
  }

  static <T> T parse(Parser<T> parser, Bytes bytes) {
    try {
      return parser.parseFrom(bytes.asByteBuffer());
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException(e);
    }
  }

  /// A call of the backup command to a node. It ends exactly once: with an answer, a crash of the
  /// node, or a timeout.
  private final class Call {
    private final Consumer<String> failed;
    private boolean hasEnded;

    Call(SimulatedHost host, long timeoutMillis, Consumer<String> failed) {
      this.failed = failed;
      after(host.takesCalls() ? timeoutMillis : 0, () -> fail("no answer"));
      if (host.takesCalls()) {
        host.whenCrashed(() -> fail("the connection has broken"));
      }
    }

    void end(Runnable outcome) {
      after(
          0,
          () -> {
            if (!hasEnded) {
              hasEnded = true;
              outcome.run();
            }
          });
    }

    void fail(String why) {
      end(() -> {
        preferred = draw.below(nodes());
        failed.accept(why);
      });
    }
  }

  private final class Save implements StreamRpc.Responses {
    private interface Step {
      void run() throws IOException;
    }

    private final Call call;
    private final BaseWriter writer;
    private final Runnable then;
    private boolean hasFailed;

    Save(Call call, BaseWriter writer, Runnable then) {
      this.call = call;
      this.writer = writer;
      this.then = then;
    }

    @Override
    public void requestNext() {}

    @Override
    public boolean isReady() {
      return true;
    }

    @Override
    public void send(Bytes encoded) {
      var response = parse(SaveBackupResponse.parser(), encoded);
      write(() -> {
        writer.add(Bytes.of(response.getPiece().getBlob().toByteArray()));
        if (response.getLast()) {
          writer.endSnapshot(response.getGroup());
        }
      });
    }

    @Override
    public void complete() {
      write(() -> {
        writer.finish();
        call.end(then);
      });
    }

    private void write(Step step) {
      after(
          0,
          () -> {
            try {
              if (!hasFailed && !call.hasEnded) {
                step.run();
              }
            } catch (IOException e) {
              hasFailed = true;
              call.fail(String.valueOf(e.getMessage()));
            }
          });
    }

    @Override
    public void fail(RpcError why) {
      call.fail(why.text());
    }
  }
}
