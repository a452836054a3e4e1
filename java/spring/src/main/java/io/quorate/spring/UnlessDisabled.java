package io.quorate.spring;

import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.type.AnnotatedTypeMetadata;

/// Matches unless `quorate.enabled` is false. Spring Boot's own condition compares the text with
/// `true`, so `yes` or a trailing space would silently turn the starter off.
final class UnlessDisabled implements Condition {
  @Override
  public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
    var enabled = Binder.get(context.getEnvironment()).bind("quorate.enabled", Boolean.class);
    return !Boolean.FALSE.equals(enabled.orElse(true));
  }
}
