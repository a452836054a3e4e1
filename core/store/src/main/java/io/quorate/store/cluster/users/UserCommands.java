package io.quorate.store.cluster.users;

import io.quorate.store.etcd.command.CommandType;
import io.quorate.store.etcd.command.Subject;

/// The commands about users, roles and tokens.
public final class UserCommands {
  public static final Subject<CommandAuthorizer> SUBJECT =
      new Subject<>(CommandAuthorizer.class, CommandAuthorizer::new);

  public static final CommandType CHANGE_POLICY =
      SUBJECT
          .ofClients(32, "ChangePolicy", PolicyChange.CODEC::decode)
          .changes(CommandAuthorizer::change);
  public static final CommandType RAISE_MIN_VERSION =
      SUBJECT
          .ofNodes(33, "RaiseFloor", MinPolicyVersion.CODEC::decode)
          .runs(CommandAuthorizer::raise);
  public static final CommandType ISSUE_TOKEN =
      SUBJECT
          .ofNodes(34, "Authenticate", Token.Issue.CODEC::decode)
          .changes((users, issue) -> users.policy().issue(issue));
  public static final CommandType EXTEND_TOKEN =
      SUBJECT
          .ofNodes(35, "ExtendToken", Token.CODEC::decode)
          .runs((users, token) -> users.policy().tokens().extend(token));

  /// The command that invalidates a token. It needs [io.quorate.base.FeatureLevel#REVISION_FLOOR].
  public static final CommandType LOG_OUT =
      SUBJECT
          .ofNodes(47, "LogOut", Token.Logout.CODEC::decode)
          .changes((users, logout) -> users.policy().logOut(logout));

  /// The command that stores revocations. It needs [io.quorate.base.FeatureLevel#REVOCATIONS].
  public static final CommandType ADD_REVOCATIONS =
      SUBJECT
          .ofNodes(48, "AddRevocations", RevokedCertificates.CODEC::decode)
          .runs((users, lines) -> users.policy().revoked().add(lines));

  private UserCommands() {}
}
