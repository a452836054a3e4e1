package io.quorate.client.core;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.quorate.api.errors.Failure;
import io.quorate.api.quorate.OpenAdminSessionRequest;
import io.quorate.api.quorate.SessionsGrpc;
import io.quorate.api.quorate.SettleAdminRequest;
import io.quorate.api.quorate.SettleRequest;
import io.quorate.api.quorate.SettleResponse;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Supplier;

/// The admin sessions of a client, either for the changes of the cluster, or for the compactions
/// and alarms of one group. An admin session has one change at a time, and cannot be renewed. So a
/// change takes an idle session that outlasts its deadline, or opens a new one.
public final class AdminSessions {
  /// How long a new session outlasts the deadline of its first change. Later changes can use it for
  /// this time.
  private static final long SPARE_SECONDS = 30;

  private static final long MAX_TTL_SECONDS = 2 * 24 * 3_600;

  private static final CallError OLD_NODE =
      new CallError(
          Status.FAILED_PRECONDITION.withDescription(Failure.NO_ADMIN_SESSIONS_YET.text()),
          Failure.NO_ADMIN_SESSIONS_YET,
          CallError.Effect.NONE,
          false,
          "");

  /// The group's name in requests; empty for the cluster.
  private final String group;

  private final Deque<Open> idle = new ArrayDeque<>();

  AdminSessions(String group) {
    this.group = group;
  }

  /// The sessions for changes of users, roles, groups and members.
  public static AdminSessions ofCluster(Task task) {
    return task.core().group(View.DEFAULT_GROUP).clusterSessions();
  }

  /// The sessions for compactions and alarms in the task's group.
  public static AdminSessions ofGroup(Task task) {
    return task.group().adminSessions();
  }

  /// Whether a method opens or settles an admin session. For a tenant, the header of its response
  /// may be that of another group than the call's.
  static boolean isOwn(MethodDescriptor<?, ?> method) {
    return method.equals(SessionsGrpc.getOpenAdminMethod())
        || method.equals(SessionsGrpc.getSettleAdminMethod());
  }

  /// Makes a change so that it takes effect once, unless the task's view writes plainly.
  public <Q, A> Promise<A> change(Task task, MethodDescriptor<Q, A> method, Q request) {
    return change(task, method, request, 0, () -> task.write(method, request));
  }

  /// Makes a change that a node may hold for a long time before it answers.
  ///
  /// @param hold the nanoseconds by which the change may outlast the task's deadline
  /// @param plain makes the change without a session
  public <Q, A> Promise<A> change(
      Task task, MethodDescriptor<Q, A> method, Q request, long hold, Supplier<Promise<A>> plain) {
    if (!task.view().writesOnce()) {
      return plain.get();
    }
    var held = task.until(task.deadline() + hold);
    return NumberedWrite.once(
        held,
        () -> begin(task, held.deadline(), hold),
        method,
        request,
        NumberedWrite.Needs.WHOLE_ANSWER,
        plain);
  }

  private Promise<NumberedWrite> begin(Task task, long deadline, long hold) {
    idle.removeIf(each -> each.endsAt < task.now());
    var found = idle.stream().filter(each -> each.endsAt >= deadline).findFirst();
    found.ifPresent(idle::remove);
    // A second attempt comes late, because it would fail if the first has just changed the caller's
    // own password or rights, or turned authentication on.
    long wait = hold > 0 ? hold : Math.min(task.view().timeout(), deadline - task.now()) / 3;
    return found
        .map(Promise::of)
        .orElseGet(() -> open(task, deadline))
        .map(open -> new NumberedWrite(open, open.session, wait));
  }

  private Promise<Open> open(Task task, long deadline) {
    long now = task.now();
    long ttl = Math.min((deadline - now) / Loop.SECOND + SPARE_SECONDS, MAX_TTL_SECONDS);
    var request = OpenAdminSessionRequest.newBuilder().setGroup(group).setTtl(ttl).build();
    return task.inGroup(concerned())
        .persistent()
        .call(Call.Kind.IDEMPOTENT_WRITE, SessionsGrpc.getOpenAdminMethod(), request)
        .start()
        .then(
            opened ->
                Promise.of(
                    new Open(new Session(opened.getSession(), task), now + ttl * Loop.SECOND)),
            // A node of 0.9.0 lacks the method, whereas an etcd lacks the whole service.
            why ->
                Promise.failed(
                    why.reason() == Failure.UNKNOWN_METHOD
                        ? OLD_NODE
                        : why.with(CallError.Effect.NONE)));
  }

  private String concerned() {
    return group.isEmpty() ? View.DEFAULT_GROUP : group;
  }

  private final class Open implements NumberedWrite.Source {
    final Session session;

    /// The earliest time at which the session may expire.
    final long endsAt;

    private boolean isUsable = true;

    Open(Session session, long endsAt) {
      this.session = session;
      this.endsAt = endsAt;
    }

    @Override
    public List<String> groupsOf(Task task, Object request) {
      return List.of(concerned());
    }

    @Override
    public Call<?, SettleResponse> settling(Task task, SettleRequest change) {
      var request = SettleAdminRequest.newBuilder().setGroup(group).setChange(change).build();
      return task.call(Call.Kind.IDEMPOTENT_WRITE, SessionsGrpc.getSettleAdminMethod(), request);
    }

    @Override
    public void onUnusable() {
      isUsable = false;
      idle.clear(); // the cause, such as a restore, has probably ended the other sessions too
    }

    @Override
    public void onWriteEnd() {
      if (isUsable) {
        idle.addFirst(this);
      }
    }
  }
}
