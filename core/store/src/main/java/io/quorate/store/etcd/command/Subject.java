package io.quorate.store.etcd.command;

import static java.util.Objects.requireNonNull;

import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireWriter;
import io.quorate.store.etcd.request.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// One part of a store's state, with the commands that change it. A declaration of a command names
/// its number, its decoder and its handler:
///
/// ```
/// SUBJECT.ofNodes(17, "Publish", Publication.CODEC::decode).changes(Directory::publish)
/// ```
///
/// @param <S> the class that holds the state, and applies the commands
public final class Subject<S> {
  /// Decodes a request.
  public interface Decoder<R> {
    R decode(Bytes request) throws MalformedException;
  }

  /// A subject whose state is part of the digest by which replicas are compared.
  public interface Digested {
    /// Writes the subject's whole state, as input for the digest that compares replicas.
    void write(WireWriter out);
  }

  private interface Handler<R> {
    Outcome apply(ApplyContext context, R request);
  }

  private final Class<S> type;
  private final Function<ApplyContext, S> opener;
  private final List<CommandType> commands = new ArrayList<>();

  /// Declares a subject whose state has the given class.
  ///
  /// @param opener loads the state from [ApplyContext#stored]
  public Subject(Class<S> type, Function<ApplyContext, S> opener) {
    this.type = type;
    this.opener = opener;
  }

  /// Loads the subject's state, and registers it in a context.
  public S open(ApplyContext context) {
    var state = opener.apply(context);
    context.provide(type, state);
    return state;
  }

  public List<CommandType> commands() {
    return List.copyOf(commands);
  }

  /// Declares a command that a client's call can cause. A node may also propose it by itself.
  public <R> Row<R> ofClients(int number, String label, Decoder<R> decoder) {
    return new Row<>(number, label, true, decoder);
  }

  /// Declares a command that only nodes propose. It needs no [Authority].
  public <R> Row<R> ofNodes(int number, String label, Decoder<R> decoder) {
    return new Row<>(number, label, false, decoder);
  }

  /// A builder for the declaration of a command. Naming the handler completes the declaration.
  ///
  /// @param <R> the decoded request
  public final class Row<R> {
    final int number;
    final String label;
    final boolean mayComeFromClients;
    final Decoder<R> decoder;
    Class<? extends Action> actionClass = Action.NONE.getClass();
    private @Nullable Handler<R> handler;

    private Row(int number, String label, boolean mayComeFromClients, Decoder<R> decoder) {
      this.number = number;
      this.label = label;
      this.mayComeFromClients = mayComeFromClients;
      this.decoder = decoder;
    }

    /// Declares that the request names keys or leases, and which class of action it is.
    public Row<R> withKeys(Class<? extends Action> requestClass) {
      actionClass = requestClass;
      return this;
    }

    /// Completes the declaration of a command with a handler that returns the outcome.
    public CommandType answers(BiFunction<S, R, Outcome> method) {
      return with((context, request) -> method.apply(context.get(type), request));
    }

    /// Completes the declaration of a command with a handler that returns a failure, or null if the
    /// command has taken effect.
    public CommandType changes(BiFunction<S, R, @Nullable Failure> method) {
      return with(
          (context, request) -> context.doneUnless(method.apply(context.get(type), request)));
    }

    /// Completes the declaration of a command with a handler that cannot fail.
    public CommandType runs(BiConsumer<S, R> method) {
      return changes((state, request) -> {
        method.accept(state, request);
        return null;
      });
    }

    private CommandType with(Handler<R> last) {
      handler = last;
      commands.add(new CommandType(this));
      return commands.getLast();
    }

    // The cast is safe, because the request comes from the decoder of the same declaration.
    @SuppressWarnings("unchecked")
    Outcome apply(ApplyContext context, Object request) {
      return requireNonNull(handler).apply(context, (R) request);
    }
  }
}
