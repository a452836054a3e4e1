package io.quorate.store.state;

import io.quorate.api.errors.Failure;
import io.quorate.replica.ports.DiskRoom;
import io.quorate.replica.ports.StateMachine.Image;
import io.quorate.store.cluster.users.CommandAuthorizer;
import io.quorate.store.etcd.command.ApplyContext;
import io.quorate.store.etcd.command.Registry;
import io.quorate.store.etcd.keys.WriteCounts;
import io.quorate.store.etcd.lease.LeaseObserver;
import io.quorate.store.etcd.watch.WriteObserver;
import io.quorate.store.state.apply.ApplyGate;
import io.quorate.store.state.apply.Dispatcher;
import io.quorate.store.state.apply.Fetcher;
import io.quorate.store.state.snapshot.BulkImage;
import io.quorate.store.state.snapshot.EngineImage;
import io.quorate.store.state.snapshot.StoreImage;
import io.quorate.store.storage.Storage;
import io.quorate.store.storage.StoreLimits;
import io.quorate.store.storage.StorePorts;
import io.quorate.store.storage.engine.SharedEngine;
import io.quorate.store.storage.mvcc.Meta;
import io.quorate.store.storage.spans.Spans;
import io.quorate.store.zookeeper.TreeChange;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The state on one engine: everything that is replaced when an image is installed.
public final class KvState {
  private final Storage storage;
  private final ApplyContext context;
  private final Dispatcher dispatcher;
  private final ApplyGate gate;
  private final KvReads reads;

  /// The objects that all states of a store share, and that survive when an image replaces the
  /// state.
  ///
  /// @param observers are notified of changes
  /// @param deletion gives the failure of all reads once the store is deleted, and null before
  public record Shared(
      StorePorts ports,
      StoreLimits limits,
      DiskRoom disk,
      WriteCounts counts,
      Registry observers,
      Supplier<@Nullable Failure> deletion) {}

  /// Opens the state that is stored in an engine.
  ///
  /// @param spans makes the spans of the engine from its newest revision
  /// @param isCatchingUp see [Storage#start]
  public KvState(
      Shared shared, SharedEngine engine, LongFunction<Spans> spans, boolean isCatchingUp) {
    var limits = shared.limits;
    this.storage =
        new Storage(shared.ports, limits, shared.disk, engine, spans, shared.counts::addDeletes);
    this.context = new ApplyContext(storage, shared.observers);
    context.provide(WriteCounts.class, shared.counts);
    this.dispatcher = new Dispatcher(context);
    var reader = shared.ports.readers().lookups().getLast();
    var fetcher = new Fetcher(storage.layers(), reader, limits.loopKeys());
    this.gate = new ApplyGate(context, fetcher);
    this.reads = new KvReads(context, fetcher, shared.deletion);
    storage.start(isCatchingUp);
  }

  public Storage storage() {
    return storage;
  }

  public ApplyContext context() {
    return context;
  }

  public Dispatcher dispatcher() {
    return dispatcher;
  }

  public ApplyGate gate() {
    return gate;
  }

  public KvReads reads() {
    return reads;
  }

  /// Tells the observers that this state has replaced another one.
  public void announce() {
    var observers = context.observers();
    observers.tell(CommandAuthorizer.Observer.class, CommandAuthorizer.Observer::onMinVersion);
    observers.tell(TreeChange.Observer.class, by -> by.accept(new TreeChange.Replacement()));
    observers.tell(WriteObserver.class, WriteObserver::onReplace);
    observers.tell(LeaseObserver.class, LeaseObserver::onReplace);
  }

  /// Takes an image for another replica.
  public void image(Consumer<Image> taken) {
    storage.copySource(BulkImage::new, image -> handOver(image, taken));
  }

  /// Takes an image of the state in the format of snapshot files.
  ///
  /// @param raise maps the store's revisions to those that the image gets
  public void storeImage(UnaryOperator<Meta.Revisions> raise, Consumer<StoreImage> taken) {
    storage.snapshot(snapshot -> new StoreImage(snapshot, raise), image -> handOver(image, taken));
  }

  private <T extends EngineImage> void handOver(T image, Consumer<? super T> taken) {
    image.use(storage.layers().engine());
    taken.accept(image);
  }

  public long digest() {
    return StateHashes.digest(context, dispatcher);
  }

  /// Stops the use of this state. Pending reads are still answered from it.
  ///
  /// @param delete whether to delete its data as well
  public void retire(boolean delete) {
    reads.stop();
    storage.retire(delete);
  }
}
