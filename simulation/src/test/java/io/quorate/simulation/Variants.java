package io.quorate.simulation;

import io.quorate.consensus.Protocol;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.ArgumentsProvider;
import org.junit.jupiter.params.provider.ArgumentsSource;
import org.junit.jupiter.params.support.ParameterDeclarations;

/// For tests that run all their variants in `.ci/full`, and some in the shorter commands.
public final class Variants {
  /// The tag of such tests.
  public static final String TAG = "variants";

  /// The system property that asks for all variants.
  public static final String FULL = "full";

  private Variants() {}

  /// Gives a parameterized test one protocol, which follows from the name of its class. A full run
  /// gives it all three.
  @Retention(RetentionPolicy.RUNTIME)
  @Target({ElementType.TYPE, ElementType.METHOD})
  @Tag(TAG)
  @ArgumentsSource(ByClass.class)
  public @interface OneProtocol {}

  static final class ByClass implements ArgumentsProvider {
    @Override
    public Stream<Arguments> provideArguments(
        ParameterDeclarations parameters, ExtensionContext context) {
      int turn = context.getRequiredTestClass().getSimpleName().hashCode();
      return protocols(turn).stream().map(Arguments::of);
    }
  }

  public static boolean isFull() {
    return Boolean.getBoolean(FULL);
  }

  /// The protocol whose turn it is, or all in a full run.
  static List<Protocol> protocols(int turn) {
    var all = Scenario.protocols();
    return isFull() ? all : List.of(all.get(Math.floorMod(turn, all.size())));
  }
}
