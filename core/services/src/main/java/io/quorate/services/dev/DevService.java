package io.quorate.services.dev;

import io.quorate.api.errors.Failure;
import io.quorate.api.quorate.DevGrpc;
import io.quorate.services.rpc.ApiMethod;
import io.quorate.services.rpc.Effect;
import io.quorate.services.rpc.MethodTable;
import io.quorate.services.rpc.Right;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.Scope;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Passes the calls that list, stop and start nodes to a [NodeControl]. An ordinary server has no
/// `NodeControl`, and refuses all these calls.
public final class DevService {
  public static final MethodTable<DevService> METHODS =
      MethodTable.of(
          ApiMethod.of(DevGrpc.getListMethod(), Scope.CLUSTER, Effect.INSPECTS_CLUSTER, Right.ROOT)
              .unary((service, _, _, reply) -> service.answer(reply, _ -> Optional.empty())),
          ApiMethod.of(DevGrpc.getStopMethod(), Scope.CLUSTER, Effect.CONTROLS_CLUSTER, Right.ROOT)
              .unary((service, _, node, reply) ->
                  service.answer(reply, it -> it.stop(node.getName()))),
          ApiMethod.of(DevGrpc.getStartMethod(), Scope.CLUSTER, Effect.CONTROLS_CLUSTER, Right.ROOT)
              .unary((service, _, node, reply) ->
                  service.answer(
                      reply,
                      it -> it.start(node.getName(), service.isReplaced.test(node.getName())))));

  private final Predicate<String> isReplaced;
  private @Nullable NodeControl control;

  /// Creates a service that refuses all calls until it gets a [NodeControl].
  ///
  /// @param isReplaced whether the member with a name is a replacement that waits for its node
  public DevService(Predicate<String> isReplaced) {
    this.isReplaced = isReplaced;
  }

  public boolean isInUse() {
    return control != null;
  }

  public void use(NodeControl given) {
    control = given;
  }

  /// Runs an action on the [NodeControl], and answers the call with the list of nodes unless the
  /// action is refused.
  ///
  /// @param action returns the reason for a refusal
  private void answer(Rpc.Reply reply, Function<NodeControl, Optional<String>> action) {
    if (control == null) {
      reply.fail(Failure.NOT_SUPPORTED, "quorate: only quorate dev stops and starts nodes");
      return;
    }
    var refusal = action.apply(control);
    if (refusal.isPresent()) {
      reply.fail(Failure.WRONG_STATE, "quorate: " + refusal.get());
    } else {
      reply.complete(control.list().toBuilder());
    }
  }
}
