package io.quorate.bench.machines;

import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.RaftGroupService;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.option.NodeOptions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/// A counter on SOFAJRaft. It has the default settings, but also syncs its votes. It takes no
/// snapshots.
final class SofaCounter extends StateMachineAdapter implements Counter {
  private final AtomicLong value = new AtomicLong();
  private final Node node;

  SofaCounter(Place place) throws IOException {
    var data = Files.createDirectories(place.data());
    var options = new NodeOptions();
    options.setFsm(this);
    options.setLogUri(data.resolve("log").toString());
    options.setRaftMetaUri(data.resolve("meta").toString());
    options.getRaftOptions().setSyncMeta(true);
    options.setInitialConf(new Configuration(place.all().map(SofaCounter::peer).toList()));
    node = new RaftGroupService("counter", peer(place), options).start();
  }

  private static PeerId peer(Place place) {
    return new PeerId(Place.HOST, place.peerPort());
  }

  @Override
  public void onApply(Iterator entries) {
    for (; entries.hasNext(); entries.next()) {
      value.addAndGet(entries.getData().duplicate().getLong(0));
      if (entries.done() != null) {
        entries.done().run(Status.OK());
      }
    }
  }

  @Override
  public boolean leads() {
    return node.isLeader();
  }

  @Override
  public CompletableFuture<?> increment() {
    var answer = new CompletableFuture<Status>();
    node.apply(
        new Task(
            ByteBuffer.allocate(Long.BYTES).putLong(0, 1),
            status -> {
              if (status.isOk()) {
                answer.complete(status);
              } else {
                answer.completeExceptionally(new IOException(status.toString()));
              }
            }));
    return answer;
  }

  @Override
  public long value() {
    return value.get();
  }
}
