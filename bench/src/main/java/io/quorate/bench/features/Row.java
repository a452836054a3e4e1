package io.quorate.bench.features;

/// One feature through one interface.
///
/// @param call does the work once, and throws if the answer is wrong
record Row(String face, String title, Kind kind, Call call) {
  enum Kind {
    /// Its work is the same in a larger store.
    CONSTANT,
    /// Its work grows with the keys.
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
