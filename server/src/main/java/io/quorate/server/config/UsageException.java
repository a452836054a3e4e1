package io.quorate.server.config;

/// Invalid input of the user. The message is one sentence that says what to change. The process
/// exits with code 2.
public final class UsageException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final String sentence;

  public UsageException(String sentence) {
    super(sentence);
    this.sentence = sentence;
  }

  @Override
  public String getMessage() {
    return sentence;
  }

  public static UsageException mustBe(String flag, String expected, String text) {
    return new UsageException("--%s must be %s, not \"%s\"".formatted(flag, expected, text));
  }
}
