package io.quorate.client;

import static java.util.Objects.requireNonNull;

import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Describes a type of [Machine]: its name, its factory, the codec of its commands and its version.
/// The object is immutable; keep it in a static field.
///
/// @param <M> the machine
/// @param <C> its commands
/// @param <A> their answers
public final class MachineType<M extends Machine<C, A>, C, A extends @Nullable Object> {
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]{1,100}");

  private final String name;
  private final Supplier<M> factory;
  private final Codec<C> commands;
  private final int version;

  private MachineType(String name, Supplier<M> factory, Codec<C> commands, int version) {
    this.name = name;
    this.factory = requireNonNull(factory);
    this.commands = requireNonNull(commands);
    this.version = version;
  }

  /// Returns a type with version 1.
  ///
  /// @param name is stored in the group, so that no other type of machine reads its commands
  /// @param factory returns a new machine in its initial state
  public static <M extends Machine<C, A>, C, A extends @Nullable Object> MachineType<M, C, A> of(
      String name, Supplier<M> factory, Codec<C> commands) {
    if (!NAME.matcher(requireNonNull(name, "the name is null")).matches()) {
      throw new IllegalArgumentException(
          "a type's name has 1 to 100 letters, digits, dots, hyphens and underscores, not \"%s\""
              .formatted(name));
    }
    return new MachineType<>(name, factory, commands, 1);
  }

  /// Returns this type with the highest version that its code supports. The code must also support
  /// all earlier versions that the machine has had. The machine's version rises once all running
  /// copies support a higher one. A copy with older code stops from then on.
  public MachineType<M, C, A> version(int highest) {
    if (highest < 1) {
      throw new IllegalArgumentException("versions begin at 1, not at " + highest);
    }
    return new MachineType<>(name, factory, commands, highest);
  }

  /// The highest version that the code supports.
  public int version() {
    return version;
  }

  public String name() {
    return name;
  }

  public Codec<C> commands() {
    return commands;
  }

  /// Returns a new machine in its initial state.
  public M create() {
    return requireNonNull(factory.get(), "the factory of the machine has returned null");
  }

  @Override
  public String toString() {
    return name + ", version " + version;
  }
}
