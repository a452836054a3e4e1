package io.quorate.store.etcd.notice;

import io.quorate.store.etcd.command.ApplyContext;
import io.quorate.store.etcd.command.CommandType;
import io.quorate.store.etcd.command.Subject;
import io.quorate.store.etcd.request.Outcome;

/// Reports each [Notice] to the observer of the store.
public final class NoticeCommands {
  public static final Subject<NoticeCommands> SUBJECT =
      new Subject<>(NoticeCommands.class, NoticeCommands::new);

  public static final CommandType ANNOUNCE =
      SUBJECT.ofNodes(27, "Notice", Notice.CODEC::decode).answers(NoticeCommands::announce);

  private final ApplyContext context;

  private NoticeCommands(ApplyContext context) {
    this.context = context;
  }

  private Outcome announce(Notice notice) {
    long position = context.position();
    context
        .observers()
        .tell(Notice.Observer.class, observer -> observer.onNotice(position, notice));
    return Outcome.Done.ofPosition(context.revision(), position);
  }
}
