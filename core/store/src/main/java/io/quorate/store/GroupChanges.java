package io.quorate.store;

import io.quorate.api.errors.Failure;
import io.quorate.base.FeatureLevel;
import io.quorate.store.cluster.directory.GroupEntry;
import io.quorate.store.cluster.directory.GroupSetup;
import io.quorate.store.cluster.directory.RestoreStep;
import io.quorate.store.cluster.directory.Zoning;
import io.quorate.store.cluster.users.Policy;
import io.quorate.store.etcd.command.GroupDeletion;
import io.quorate.store.state.apply.Directory;
import org.jspecify.annotations.Nullable;

/// Applies the commands that change the directory of groups and the users together. A method
/// returns the failure of its command, or null if the command took effect.
final class GroupChanges {
  private final Directory cluster;
  private final Policy policy;

  GroupChanges(Directory cluster, Policy policy) {
    this.cluster = cluster;
    this.policy = policy;
  }

  /// The group and its setup take effect together.
  @Nullable Failure create(GroupEntry group, GroupSetup setup) {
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

  /// The owner of the group that has the name now may also own its successor.
  private @Nullable Failure refusalToOwn(String name, GroupSetup setup) {
    var groups = cluster.groups();
    var owner = setup.owner();
    return owner == null
        ? null
        : policy.refusalToOwn(owner, groups.numberOf(name).orElse(groups.lastNumber() + 1));
  }

  @Nullable Failure setUp(String name, GroupSetup setup) {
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

  @Nullable Failure delete(GroupDeletion deletion) {
    var failure = cluster.deleteGroup(deletion);
    policy.keepGroups(cluster.groups()::exists);
    return failure;
  }

  @Nullable Failure restore(RestoreStep step, long featureLevel) {
    return switch (step) {
      case RestoreStep.Begin asked -> beginRestore(asked);
      case RestoreStep.Finish(int group) -> finishRestore(group, featureLevel);
      case RestoreStep.Cancel(int group) -> cancelRestore(group);
    };
  }

  private @Nullable Failure beginRestore(RestoreStep.Begin asked) {
    var failure = refusalToCreate(asked.group(), asked.setup(), asked.replaces());
    if (failure == null) {
      cluster.beginRestore(asked);
    }
    return failure;
  }

  /// Checks name and owner again, because both may have been taken during the upload.
  private @Nullable Failure finishRestore(int group, long featureLevel) {
    var restores = cluster.groups().restores();
    var begun = restores.pending().get(group);
    if (begun == null) {
      return restores.finished().contains(group) ? null : Failure.RESTORE_NOT_FOUND;
    }
    var name = begun.group().name();
    var replaced = cluster.groups().named(name);
    boolean isRecovery = begun.recovered() != 0;
    if (isRecovery && (replaced == null || replaced.number() != begun.recovered())) {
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
    if (isRecovery) {
      policy.movePermissions(begun.recovered(), group);
      cluster.copyTarget(begun.recovered(), group);
    }
    boolean continuesTerms = FeatureLevel.CONTINUED_TERMS.isReachedAt(featureLevel);
    int erasBefore = replaced != null && continuesTerms ? erasUpTo(replaced) : 0;
    if (replaced != null) {
      cluster.delete(replaced);
    }
    cluster.finishRestore(begun.group(), erasBefore);
    policy.keepGroups(cluster.groups()::exists);
    return setUp(name, setup);
  }

  /// A group is at most one era ahead of the one that it has confirmed.
  private int erasUpTo(GroupEntry group) {
    long own = cluster.plan().confirmed(group).number() + 1;
    return Math.clamp(
        cluster.groups().restores().erasBefore(group.number()) + own, 0, Integer.MAX_VALUE / 2);
  }

  /// Completes a setup with the owner and the limits of a group.
  private GroupSetup inherited(int group, GroupSetup setup) {
    var limits = setup.appliedTo(cluster.groups().limitsOf(group));
    var owner = setup.owner() == null ? policy.owners().get(group) : setup.owner();
    return new GroupSetup(
        owner,
        limits.quotaBytes(),
        limits.retention(),
        limits.replicas(),
        Zoning.Change.to(limits.zoning()));
  }

  private @Nullable Failure cancelRestore(int group) {
    var begun = cluster.groups().restores().pending().get(group);
    if (begun != null) {
      cluster.delete(begun.group());
    }
    return null;
  }
}
