package io.quorate.client.core;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/// Gets tokens from the program, one request at a time. It asks for the successor of a JWT before
/// that expires, so that a slow or failing issuer does not hold up the renewals of leases.
final class SuppliedTokens {
  /// The pause between two requests, which protects the issuer while nodes refuse all its tokens.
  private static final long PAUSE = 500 * Loop.MILLISECOND;

  private static final Pattern EXPIRY = Pattern.compile("\"exp\"\\s*:\\s*(\\d{1,10})\\b");

  private final Task task;
  private final Supplier<Promise<String>> source;
  private final Consumer<String> listener;
  private Promise<Done> request = Promise.done();
  private Loop.Timer early = Loop.Timer.NONE;
  private long pauseEnd;
  private long expiresMillis;

  /// Creates the object, which asks for no token yet.
  ///
  /// @param listener receives each token
  SuppliedTokens(ClientCore core, Supplier<Promise<String>> source, Consumer<String> listener) {
    this.task = core.begin(View.DEFAULT).endless();
    this.source = source;
    this.listener = listener;
  }

  /// Asks for a token, or joins the request that is under way.
  Promise<Done> next() {
    if (request.hasEnded()) {
      early.cancel();
      request =
          task.sleep(pauseEnd - task.now())
              .then(done -> source.get())
              .then(token -> {
                expiresMillis = expiryOf(token);
                listener.accept(token);
                return Promise.done();
              });
      request.whenEnded(this::planNext);
    }
    return request;
  }

  /// Plans a request at half of the token's remaining time. So the requests become more frequent
  /// while the source fails, or gives the same token again.
  private void planNext() {
    pauseEnd = task.now() + PAUSE;
    long left = expiresMillis - task.core().loop().wallMillis();
    if (left > 0) {
      early =
          task.after(
              Math.min(left / 2, Loop.FOREVER / Loop.MILLISECOND) * Loop.MILLISECOND, this::next);
    }
  }

  /// The time at which a JWT expires; 0 for any other token.
  private static long expiryOf(String token) {
    var parts = token.split("\\.", -1);
    try {
      var claims = Base64.getUrlDecoder().decode(parts.length == 3 ? parts[1] : "");
      var expiry = EXPIRY.matcher(new String(claims, StandardCharsets.UTF_8));
      return expiry.find() ? 1_000 * Long.parseLong(expiry.group(1)) : 0;
    } catch (IllegalArgumentException e) {
      return 0;
    }
  }
}
