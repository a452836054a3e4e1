package io.quorate.api.errors;

/// gRPC's status codes, in the order of their numbers.
public enum Code {
  OK,
  CANCELLED,
  UNKNOWN,
  INVALID_ARGUMENT,
  DEADLINE_EXCEEDED,
  NOT_FOUND,
  ALREADY_EXISTS,
  PERMISSION_DENIED,
  RESOURCE_EXHAUSTED,
  FAILED_PRECONDITION,
  ABORTED,
  OUT_OF_RANGE,
  UNIMPLEMENTED,
  INTERNAL,
  UNAVAILABLE,
  DATA_LOSS,
  UNAUTHENTICATED;

  private static final Code[] BY_NUMBER = values();

  /// Returns the status code with the given number. As in gRPC, a number without a code means
  /// [#UNKNOWN].
  public static Code of(int number) {
    return number >= 0 && number < BY_NUMBER.length ? BY_NUMBER[number] : UNKNOWN;
  }

  @SuppressWarnings("EnumOrdinal") // gRPC's numbering fixes the order of the constants.
  public int number() {
    return ordinal();
  }
}
