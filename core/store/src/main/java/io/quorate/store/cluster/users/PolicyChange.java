package io.quorate.store.cluster.users;

import io.quorate.base.Codec;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import io.quorate.store.etcd.command.Command;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The request of [UserCommands#CHANGE_POLICY].
public sealed interface PolicyChange {

  record Enable() implements PolicyChange {}

  record Disable() implements PolicyChange {}

  /// Adds a user.
  ///
  /// @param password the bcrypt hash of the user's password; null for none
  /// @param startMillis the time from which the user exists, for [FormerUsers]. It must be 0 below
  ///   [io.quorate.base.FeatureLevel#REVOCATIONS]
  record AddUser(String name, @Nullable String password, long startMillis) implements PolicyChange {
    public AddUser(String name, @Nullable String password) {
      this(name, password, 0);
    }
  }

  record DeleteUser(String name) implements PolicyChange {}

  /// Changes the password of a user.
  ///
  /// @param password the bcrypt hash of the new password
  record ChangePassword(String name, String password) implements PolicyChange {}

  record GrantRole(String user, String role) implements PolicyChange {}

  record RevokeRole(String user, String role) implements PolicyChange {}

  record AddRole(String name) implements PolicyChange {}

  record DeleteRole(String name) implements PolicyChange {}

  record GrantPermission(String role, Permission permission) implements PolicyChange {}

  /// Takes a permission away from a role.
  ///
  /// @param permission identifies the group and the keys; its type does not matter
  record RevokePermission(String role, Permission permission) implements PolicyChange {}

  /// The name of the user whom the change concerns; null if it concerns none.
  default @Nullable String changedUser() {
    return switch (this) {
      case AddUser(var name, _, _) -> name;
      case DeleteUser(var name) -> name;
      case ChangePassword(var name, _) -> name;
      case GrantRole(var user, _) -> user;
      case RevokeRole(var user, _) -> user;
      default -> null;
    };
  }

  /// The name of the role that the change adds, deletes or changes; null if there is none.
  default @Nullable String changedRole() {
    return switch (this) {
      case AddRole(var name) -> name;
      case DeleteRole(var name) -> name;
      case GrantPermission(var role, _) -> role;
      case RevokePermission(var role, _) -> role;
      default -> null;
    };
  }

  default Command command() {
    return Command.of(UserCommands.CHANGE_POLICY, CODEC.encode(this));
  }

  Codec<PolicyChange> CODEC =
      new Codec<>() {
        @Override
        public void write(PolicyChange change, WireWriter out) {
          switch (change) {
            case Enable _ -> out.u8(1);
            case Disable _ -> out.u8(2);
            case AddUser(var name, var password, long startMillis) -> {
              out.u8(startMillis == 0 ? 3 : 12);
              out.string(name);
              out.strings(password == null ? List.of() : List.of(password));
              if (startMillis != 0) {
                out.u64(startMillis);
              }
            }
            case DeleteUser(var name) -> {
              out.u8(4);
              out.string(name);
            }
            case ChangePassword(var name, var password) -> {
              out.u8(5);
              out.string(name);
              out.string(password);
            }
            case GrantRole(var user, var role) -> {
              out.u8(6);
              out.string(user);
              out.string(role);
            }
            case RevokeRole(var user, var role) -> {
              out.u8(7);
              out.string(user);
              out.string(role);
            }
            case AddRole(var name) -> {
              out.u8(8);
              out.string(name);
            }
            case DeleteRole(var name) -> {
              out.u8(9);
              out.string(name);
            }
            case GrantPermission(var role, var permission) -> {
              out.u8(10);
              out.string(role);
              Permission.CODEC.write(permission, out);
            }
            case RevokePermission(var role, var permission) -> {
              out.u8(11);
              out.string(role);
              Permission.CODEC.write(permission, out);
            }
          }
        }

        @Override
        public PolicyChange read(WireReader in) throws MalformedException {
          int kind = in.u8();
          return switch (kind) {
            case 1 -> new Enable();
            case 2 -> new Disable();
            case 3, 12 ->
                new AddUser(
                    in.string(),
                    in.strings().stream().findFirst().orElse(null),
                    kind == 3 ? 0 : in.u64());
            case 4 -> new DeleteUser(in.string());
            case 5 -> new ChangePassword(in.string(), in.string());
            case 6 -> new GrantRole(in.string(), in.string());
            case 7 -> new RevokeRole(in.string(), in.string());
            case 8 -> new AddRole(in.string());
            case 9 -> new DeleteRole(in.string());
            case 10 -> new GrantPermission(in.string(), Permission.CODEC.read(in));
            case 11 -> new RevokePermission(in.string(), Permission.CODEC.read(in));

            default -> throw new MalformedException("unknown change of the policy " + kind);
          };
        }
      };
}
