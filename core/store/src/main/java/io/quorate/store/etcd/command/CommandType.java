package io.quorate.store.etcd.command;

import static io.quorate.base.InvariantException.require;

import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.store.etcd.request.Outcome;
import org.jspecify.annotations.Nullable;

/// The kind of a [Command]: how its request is decoded, and which code applies it. A [Subject]
/// declares it.
public final class CommandType {
  private final Subject<?>.Row<?> row;

  CommandType(Subject<?>.Row<?> row) {
    this.row = row;
  }

  /// Returns the number that identifies this type as the first byte of an encoded command. It must
  /// never change.
  public int number() {
    return row.number;
  }

  /// Returns the name of this type in metrics, which is the name in etcd if etcd has the command.
  public String label() {
    return row.label;
  }

  /// Whether a client's call can cause a command of this type. If so, the command's [Authority] is
  /// checked.
  public boolean mayComeFromClients() {
    return row.mayComeFromClients;
  }

  /// Whether the commands of this type have an action of the given kind. This needs no decoding.
  public boolean is(Class<? extends Action> kind) {
    return kind.isAssignableFrom(row.actionClass);
  }

  /// Decodes the request of a command of this type.
  ///
  /// @return null if the request is malformed
  @Nullable Object decode(Bytes request) {
    try {
      var decoded = row.decoder.decode(request);
      require(
          !(decoded instanceof Action) || row.actionClass.isInstance(decoded),
          "the command %s names keys, so its declaration needs withKeys",
          this);
      return decoded;
    } catch (MalformedException e) {
      return null;
    }
  }

  /// Applies a command of this type with its handler.
  ///
  /// @param request the result of [Command#decodedRequest]
  public Outcome apply(ApplyContext context, @Nullable Object request) {
    return request == null
        ? new Outcome.Failed(Failure.MALFORMED_REQUEST)
        : row.apply(context, request);
  }

  @Override
  public String toString() {
    return row.label;
  }
}
