package io.quorate.store.etcd.command;

import static java.util.Objects.requireNonNull;

import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.base.FeatureLevel;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.etcd.request.Request;
import io.quorate.store.etcd.request.TransactionId;
import io.quorate.store.storage.Storage;
import io.quorate.store.storage.engine.EngineView;
import io.quorate.store.storage.memtable.LayeredKeys;
import io.quorate.store.storage.memtable.Memtable;
import org.jspecify.annotations.Nullable;

/// The environment in which a [Subject] applies commands: the storage, the other subjects, and the
/// command that is being applied.
///
/// A subject may look up the subjects that are opened before it. If it needs a subject that is
/// opened later, it declares an interface, and the later subject provides the implementation.
public final class ApplyContext {
  /// The locks of transactions across groups. Each method returns the transaction that holds the
  /// lock; null if there is none.
  public interface Locks {
    @Nullable TransactionId lockOn(Request.Op request);

    @Nullable TransactionId lockOnLease(long id);

    /// A transaction locks its sequence number from its coordinator's yes until its end, because
    /// the session cannot know the outcome in that time.
    @Nullable TransactionId lockOnNumber(long session, long number);
  }

  /// The changes of a command that scans many keys, which a worker has computed in advance.
  public interface PreparedWrite {
    Outcome apply();
  }

  private final Storage storage;
  private final Registry observers;
  private final Registry parts = new Registry();
  private GroupKind kind;
  private @Nullable Command command;
  private boolean isResponseNeeded;
  private @Nullable Object prepared;

  /// The total size of the responses to the commands of the log entry that is being applied. All of
  /// them stay on the heap until the whole entry is applied.
  private long entryResponseBytes;

  /// Creates the context of a store's state.
  ///
  /// @param observers the store's observers. They outlive this state, which an image may replace
  public ApplyContext(Storage storage, Registry observers) {
    this.storage = storage;
    this.observers = observers;
    this.kind = GroupKind.of(keys(), storage.featureLevel());
  }

  /// Returns the open subject of the given class, or the implementation that a subject provides for
  /// the given interface.
  public <T> T get(Class<T> type) {
    var part = parts.find(type);
    if (part == null) {
      throw new IllegalStateException(
          type.getSimpleName()
              + " is not open: list its subject in CommandTable.SUBJECTS, before those that use"
              + " it");
    }
    return part;
  }

  public <T> void provide(Class<T> type, T part) {
    parts.put(type, part);
  }

  public Registry observers() {
    return observers;
  }

  // The methods below give access to the store's state.

  public Storage storage() {
    return storage;
  }

  /// The engine, from which a subject loads its records when it is opened.
  public EngineView stored() {
    return storage.layers().engine().engine();
  }

  /// Returns the memtable that receives the changes of the current command. Do not keep it, because
  /// a write may replace it.
  public Memtable memtable() {
    return storage.layers().memtables().active();
  }

  /// The newest state of the keys.
  public LayeredKeys keys() {
    return storage.layers().keys();
  }

  public long revision() {
    return storage.revisions().newest();
  }

  public boolean hasLevel(FeatureLevel level) {
    return level.isReachedAt(storage.featureLevel());
  }

  public GroupKind kind() {
    return kind;
  }

  /// Derives the group's kind from its marker keys again. Called when the feature level has risen,
  /// or a restore may have brought a marker key.
  public void updateKind() {
    kind = GroupKind.of(keys(), storage.featureLevel());
  }

  /// Updates the group's kind after a write that may have changed the [MachineHead] key. Such a
  /// write never changes whether the group is a tree of znodes, because earlier versions would then
  /// apply the next commands differently.
  public void onHeadWritten() {
    if (kind != GroupKind.TREE) {
      kind = GroupKind.ofOtherThanTree(keys(), storage.featureLevel());
    }
  }

  /// Makes the group a tree of znodes, because the command writes the marker key of a tree.
  public void becomeTree() {
    kind = GroupKind.TREE;
  }

  // The methods below concern the command that is being applied.

  public void onCommandStart(Command next, boolean responseNeeded) {
    command = next;
    isResponseNeeded = responseNeeded;
  }

  public void onCommandEnd(Outcome outcome) {
    command = null;
    prepared = null;
    var answer = outcome instanceof Outcome.Settled(var settled, _) ? settled : outcome;
    if (answer instanceof Outcome.Done(_, Bytes body, _)) {
      entryResponseBytes += body.length();
    }
  }

  public void onEntryApplied() {
    entryResponseBytes = 0;
  }

  public Command command() {
    return requireNonNull(command);
  }

  /// Returns the position in the log of the command that is being applied. It is the same on all
  /// replicas.
  public long position() {
    return storage.layers().flusher().commandPosition();
  }

  /// Whether the response to the current command is needed, because a local caller waits for it or
  /// a session stores it.
  public boolean isResponseNeeded() {
    return isResponseNeeded;
  }

  /// The size that the response to the next command may have.
  public long responseBytesLeft() {
    return storage.limits().responseBytes() - entryResponseBytes;
  }

  /// What a worker has computed in advance for the command; null if there is no result of this
  /// class.
  public <T> @Nullable T prepared(Class<T> type) {
    return type.isInstance(prepared) ? type.cast(prepared) : null;
  }

  public void setPrepared(Object result) {
    prepared = result;
  }

  public Outcome done() {
    return new Outcome.Done(revision(), Bytes.EMPTY);
  }

  public Outcome doneUnless(@Nullable Failure failure) {
    return failure == null ? done() : new Outcome.Failed(failure);
  }
}
