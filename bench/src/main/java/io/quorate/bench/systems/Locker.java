package io.quorate.bench.systems;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.quorate.api.LeaseGrantRequest;
import io.quorate.api.LeaseGrpc;
import io.quorate.api.lock.LockGrpc;
import io.quorate.api.lock.LockRequest;
import io.quorate.api.lock.UnlockRequest;
import io.quorate.client.DistributedLock;
import io.quorate.client.HeldLock;
import io.quorate.client.QuorateClient;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryOneTime;
import org.jspecify.annotations.Nullable;

/// A program that competes for a lock, with a connection and a session of its own.
public interface Locker extends AutoCloseable {
  void lock() throws Exception;

  void unlock() throws Exception;

  @Override
  void close();

  /// A locker that uses Quorate's Java client.
  final class OfQuorate implements Locker {
    private final QuorateClient client;
    private final DistributedLock lock;
    private @Nullable HeldLock held;

    /// Connects a locker for the lock `name` in the group `default`.
    ///
    /// @param first the index of the node that the locker calls
    public OfQuorate(List<String> addresses, int first, String name) {
      this(addresses, first, "default", name);
    }

    public OfQuorate(List<String> addresses, int first, String group, String name) {
      var rotated = new ArrayList<>(addresses);
      Collections.rotate(rotated, -first);
      client = QuorateClient.connect(rotated);
      lock = client.inGroup(group).lock(name);
    }

    @Override
    public void lock() throws InterruptedException {
      held = lock.acquire();
    }

    @Override
    public void unlock() {
      if (held != null) {
        held.close();
      }
    }

    @Override
    public void close() {
      client.close();
    }
  }

  /// A locker that uses etcd's `Lock` service.
  final class OfEtcd implements Locker {
    private static final int TTL_SECONDS = 600;

    private final ManagedChannel channel;
    private final LockGrpc.LockBlockingStub locks;
    private final LockRequest request;
    private ByteString key = ByteString.EMPTY;

    public OfEtcd(String address, String name) {
      channel = ManagedChannelBuilder.forTarget(address).usePlaintext().build();
      locks = LockGrpc.newBlockingStub(channel);
      var grant = LeaseGrantRequest.newBuilder().setTTL(TTL_SECONDS).build();
      long lease = LeaseGrpc.newBlockingStub(channel).leaseGrant(grant).getID();
      request =
          LockRequest.newBuilder().setName(ByteString.copyFromUtf8(name)).setLease(lease).build();
    }

    @Override
    public void lock() {
      key = locks.lock(request).getKey();
    }

    @Override
    public void unlock() {
      var _ = locks.unlock(UnlockRequest.newBuilder().setKey(key).build());
    }

    @Override
    public void close() {
      channel.shutdownNow();
    }
  }

  /// A locker that uses Curator on ZooKeeper.
  final class OfCurator implements Locker {
    private final CuratorFramework client;
    private final InterProcessMutex mutex;

    public OfCurator(String addresses, String name) {
      client = CuratorFrameworkFactory.newClient(addresses, new RetryOneTime(100));
      client.start();
      mutex = new InterProcessMutex(client, "/" + name);
    }

    @Override
    public void lock() throws Exception {
      mutex.acquire();
    }

    @Override
    public void unlock() throws Exception {
      mutex.release();
    }

    @Override
    public void close() {
      client.close();
    }
  }
}
