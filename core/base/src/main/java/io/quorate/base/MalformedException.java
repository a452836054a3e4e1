package io.quorate.base;

/// Thrown when bytes are not a valid encoding of the requested type.
public class MalformedException extends Exception {
  private static final long serialVersionUID = 1;

  private final String what;

  public MalformedException(String what) {
    super(what);
    this.what = what;
  }

  @Override
  public String getMessage() {
    return what;
  }
}
