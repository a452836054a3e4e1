package io.quorate.spring;

import java.lang.reflect.Method;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.AnnotationTransactionAttributeSource;

/// What the `@Transactional` of a method says about the transaction in which the method writes.
enum DeclaredTransaction {
  /// The method writes in the transaction of its caller, if there is one.
  INHERITED,

  /// The method always writes in a transaction.
  ALWAYS,

  /// The method writes outside the transaction of its caller.
  NEVER;

  static DeclaredTransaction of(Method method, Class<?> bean) {
    return CacheTransaction.IS_POSSIBLE ? Annotations.read(method, bean) : INHERITED;
  }

  /// A separate class, because it cannot be loaded without Spring's transactions.
  private static final class Annotations {
    private static final AnnotationTransactionAttributeSource SOURCE =
        new AnnotationTransactionAttributeSource(false);

    static DeclaredTransaction read(Method method, Class<?> bean) {
      var attribute = SOURCE.getTransactionAttribute(method, bean);
      if (attribute == null) {
        return INHERITED;
      }
      return switch (attribute.getPropagationBehavior()) {
        case TransactionDefinition.PROPAGATION_SUPPORTS -> INHERITED;
        case TransactionDefinition.PROPAGATION_NOT_SUPPORTED,
            TransactionDefinition.PROPAGATION_NEVER ->
            NEVER;
        default -> attribute.isReadOnly() ? INHERITED : ALWAYS;
      };
    }
  }
}
