package io.quorate.bench.features;

/// One row of the benchmark, which calls one feature through one client interface.
///
/// @param call does the work once, and throws if the answer is wrong
record Row(String face, String title, Kind kind, Call call) {
  enum Kind {
    /// The work of the call does not depend on the size of the store.
    CONSTANT,
    /// The work of the call grows with the number of keys.
    SCAN,
    /// A scan that is timed only once, because it warms the caches.
    FIRST_SCAN
  }

  interface Call {
    void run() throws Exception;
  }

  String name() {
    return face + ": " + title;
  }
}
