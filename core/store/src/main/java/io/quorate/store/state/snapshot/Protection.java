package io.quorate.store.state.snapshot;

/// What kept strangers out of a group, but is not part of its snapshot. A restore needs it to
/// notice that it would widen access.
public enum Protection {
  NONE,

  /// The users of `default` protected this other group.
  LOGIN,

  /// Authentication was off, and the node demanded client certificates.
  CERTIFICATE;

  public static Protection of(boolean isDefault, boolean needsLogin, boolean needsCertificate) {
    if (needsLogin) {
      return isDefault ? NONE : LOGIN;
    }
    return needsCertificate ? CERTIFICATE : NONE;
  }
}
