package io.quorate.store.state.snapshot;

/// The access control that protected a group, but is not part of its snapshot. A restore needs this
/// information to notice that it would widen access to the data.
public enum Protection {
  NONE,

  /// The group is not `default`, and clients had to log in as users of `default`.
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
