package io.quorate.system;

import static io.quorate.test.Patience.PATIENCE;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/// Replaces two defaults of Awaitility: a wait fails after ten seconds, and with the uncaught
/// exception of any thread, even of one that an earlier test has left. JUnit finds this extension
/// by its entry in `META-INF/services`.
public final class AwaitilityDefaults implements BeforeAllCallback {
  @Override
  public void beforeAll(ExtensionContext context) {
    Awaitility.doNotCatchUncaughtExceptionsByDefault();
    Awaitility.setDefaultTimeout(PATIENCE);
  }
}
