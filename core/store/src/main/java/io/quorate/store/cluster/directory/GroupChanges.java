package io.quorate.store.cluster.directory;

import io.quorate.api.errors.Failure;
import io.quorate.base.Codec;
import io.quorate.base.FeatureLevel;
import io.quorate.store.cluster.users.Policy;
import io.quorate.store.etcd.command.ApplyContext;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.command.CommandType;
import io.quorate.store.etcd.command.Subject;
import io.quorate.store.etcd.request.Outcome;
import org.jspecify.annotations.Nullable;

/// Applies the commands that change the directory of groups and the users together. A failure of
/// null means that the command took effect.
public final class GroupChanges {
  public static final Subject<GroupChanges> SUBJECT =
      new Subject<>(GroupChanges.class, GroupChanges::new);

  public static final CommandType CREATE =
      SUBJECT
          .ofClients(19, "CreateGroup", CreateGroup.CODEC::decode)
          .changes((own, asked) -> own.create(asked.group, asked.setup));
  public static final CommandType DELETE =
      SUBJECT
          .ofClients(20, "DeleteGroup", GroupDeletion.CODEC::decode)
          .changes(GroupChanges::delete);
  public static final CommandType SET_UP =
      SUBJECT
          .ofClients(29, "SetUpGroup", SetUpGroup.CODEC::decode)
          .changes((own, asked) -> own.setUp(asked.name, asked.setup));
  public static final CommandType RESTORE =
      SUBJECT
          .ofClients(30, "RestoreGroup", RestoreStep.CODEC::decode)
          .answers(GroupChanges::restore);

  public record CreateGroup(GroupEntry group, GroupSetup setup) {
    public static final Codec<CreateGroup> CODEC =
        Codec.of(
            (request, out) -> {
              GroupEntry.CODEC.write(request.group, out);
              GroupSetup.CODEC.write(request.setup, out);
            },
            in -> new CreateGroup(GroupEntry.CODEC.read(in), GroupSetup.CODEC.read(in)));
  }

  public record SetUpGroup(String name, GroupSetup setup) {
    public static final Codec<SetUpGroup> CODEC =
        Codec.of(
            (request, out) -> {
              out.string(request.name);
              GroupSetup.CODEC.write(request.setup, out);
            },
            in -> new SetUpGroup(in.string(), GroupSetup.CODEC.read(in)));
  }

  private final ApplyContext context;
  private final Directory cluster;
  private final Policy policy;

  private GroupChanges(ApplyContext context) {
    this.context = context;
    this.cluster = context.get(Directory.class);
    this.policy = context.get(Policy.class);
  }

  public static Command command(RestoreStep step) {
    return Command.of(RESTORE, RestoreStep.CODEC.encode(step));
  }

  /// Creates a group and applies its setup (owner and limits). Both take effect together.
  private @Nullable Failure create(GroupEntry group, GroupSetup setup) {
    var failure = refusalToCreate(group, setup, false);
    if (failure != null) {
      return failure;
    }
    cluster.createGroup(group);
    return setUp(group.name(), setup);
  }

  private @Nullable Failure refusalToCreate(GroupEntry group, GroupSetup setup, boolean replaces) {
    var failure = cluster.refusalToCreate(group, replaces);
    return failure == null ? refusalToOwn(group.name(), setup) : failure;
  }

  /// Returns why the user that `setup` names as the owner cannot own the group called `name`; null
  /// if the user can. The owner of an existing group may also own the group that replaces it.
  private @Nullable Failure refusalToOwn(String name, GroupSetup setup) {
    var groups = cluster.groups();
    var owner = setup.owner();
    return owner == null
        ? null
        : policy.refusalToOwn(owner, groups.numberOf(name).orElse(groups.lastNumber() + 1));
  }

  private @Nullable Failure setUp(String name, GroupSetup setup) {
    var number = cluster.groups().numberOf(name);
    if (number.isEmpty()) {
      return Failure.GROUP_NOT_FOUND;
    }
    var owner = setup.owner();
    var failure = owner == null ? null : policy.setOwner(owner, number.getAsInt());
    if (failure == null) {
      cluster.limit(number.getAsInt(), setup);
    }
    return failure;
  }

  private @Nullable Failure delete(GroupDeletion deletion) {
    var failure = cluster.deleteGroup(deletion);
    policy.keepGroups(cluster.groups()::exists);
    return failure;
  }

  /// Applies one step of a group's restore. The response is the number of the newest group (8
  /// bytes).
  private Outcome restore(RestoreStep step) {
    var authority = context.command().authority();
    if (authority.isRestricted() && !policy.stillAllowsChanges(authority)) {
      return new Outcome.Failed(Failure.POLICY_CHANGED);
    }
    var failure =
        switch (step) {
          case RestoreStep.Begin asked -> beginRestore(asked);
          case RestoreStep.Finish(int group) -> finishRestore(group);
          case RestoreStep.Cancel(int group) -> cancelRestore(group);
        };
    return failure == null
        ? Outcome.Done.ofPosition(context.revision(), cluster.groups().lastNumber())
        : new Outcome.Failed(failure);
  }

  /// Begins a restore, and cancels a tenant's pending restore under the same name. A tenant has
  /// only one restore at a time, because each takes the space of a group.
  private @Nullable Failure beginRestore(RestoreStep.Begin asked) {
    var name = asked.group().name();
    var failure = refusalToCreate(asked.group(), asked.setup(), asked.replaces());
    if (asked.tenant() != 0 && cluster.groups().numberOf(name).orElse(0) != asked.tenant()) {
      return Failure.REPLACED_MEANWHILE;
    } else if (failure == null) {
      for (var earlier : cluster.groups().restores().pending().values()) {
        if (earlier.tenant() != 0 && earlier.group().name().equals(name)) {
          cluster.delete(earlier.group());
        }
      }
      cluster.beginRestore(asked);
    }
    return failure;
  }

  /// Gives a restored group its name. Checks name and owner again, because both may have been taken
  /// during the upload.
  private @Nullable Failure finishRestore(int group) {
    var restores = cluster.groups().restores();
    var begun = restores.pending().get(group);
    if (begun == null) {
      return restores.finished().contains(group) ? null : Failure.RESTORE_NOT_FOUND;
    }
    var name = begun.group().name();
    var replaced = cluster.groups().named(name);
    boolean isRecovery = begun.recovered() != 0;
    int only = isRecovery ? begun.recovered() : begun.tenant();
    if (only != 0 && (replaced == null || replaced.number() != only)) {
      return Failure.REPLACED_MEANWHILE;
    }
    var failure =
        replaced != null && !begun.replaces()
            ? Failure.GROUP_EXISTS
            : refusalToOwn(name, begun.setup());
    if (failure != null) {
      return failure;
    }
    var setup = replaced == null ? begun.setup() : inherited(replaced.number(), begun.setup());
    if (only != 0) {
      policy.movePermissions(only, group);
      cluster.copyTarget(only, group);
    }
    boolean continuesTerms = context.hasLevel(FeatureLevel.CONTINUED_TERMS);
    int erasBefore = replaced != null && continuesTerms ? erasUpTo(replaced) : 0;
    if (replaced != null) {
      policy.moveTenant(replaced.number(), group);
      cluster.delete(replaced);
    }
    cluster.finishRestore(begun.group(), erasBefore);
    policy.keepGroups(cluster.groups()::exists);
    return setUp(name, setup);
  }

  /// Returns an upper bound for the total number of eras that a group and the groups it has
  /// replaced have had. The bound holds because a group is at most one era ahead of its confirmed
  /// era.
  private int erasUpTo(GroupEntry group) {
    long own = cluster.plan().confirmed(group).number() + 1;
    return Math.clamp(
        cluster.groups().restores().erasBefore(group.number()) + own, 0, Integer.MAX_VALUE / 2);
  }

  /// Returns `setup` with its unset fields filled in from the owner and the limits of an existing
  /// group.
  private GroupSetup inherited(int group, GroupSetup setup) {
    var limits = setup.appliedTo(cluster.groups().limitsOf(group));
    var owner = setup.owner() == null ? policy.owners().get(group) : setup.owner();
    return new GroupSetup(
        owner,
        limits.quotaBytes(),
        limits.retention(),
        limits.replicas(),
        Zoning.Change.to(limits.zoning()),
        limits.rates());
  }

  private @Nullable Failure cancelRestore(int group) {
    var begun = cluster.groups().restores().pending().get(group);
    if (begun != null) {
      cluster.delete(begun.group());
    }
    return null;
  }
}
