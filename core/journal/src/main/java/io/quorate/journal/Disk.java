package io.quorate.journal;

import java.util.List;

/// Port to the files of one node. Paths are relative and use `/`.
///
/// Every method may throw [DiskException], which ends the node. After a failed write or fsync the
/// content of the disk is unknown, so no operation is retried ("Can Applications Recover from fsync
/// Failures?", ATC 2020).
public interface Disk extends AutoCloseable {
  /// The names of the files in a directory, in ascending order. Empty if the directory does not
  /// exist.
  List<String> list(String directory);

  /// Opens a file. Creates it and its directory if necessary. A new file's name survives a crash
  /// only after [#forceDirectory].
  File open(String name);

  /// Renames a file within its directory and replaces an existing one. Survives a crash only after
  /// [#forceDirectory].
  void rename(String from, String to);

  /// Deletes a file. The deletion survives a crash only after [#forceDirectory].
  void delete(String name);

  /// Forces a directory, so that new, renamed and deleted names in it are durable.
  void forceDirectory(String directory);

  /// Runs file operations on a background thread. They do not delay the loop or a flush.
  ///
  /// @param work uses only files that no one else uses meanwhile
  /// @param done runs on the owner's loop, never within this call
  void inBackground(Runnable work, Runnable done);

  /// The size of the file system, and how much of it is free, in bytes.
  record Space(long total, long free) {
    /// The space of a disk that has no limit, or does not report its size.
    public static final Space UNLIMITED = new Space(Long.MAX_VALUE, Long.MAX_VALUE);
  }

  /// Returns the total and the free space of the file system. Any thread may call this method,
  /// which may block on the disk.
  Space space();

  @Override
  void close();

  /// An open file.
  interface File extends AutoCloseable {
    long length();

    /// Reads up to `count` bytes, and fewer only at the end of the file.
    ///
    /// @return the number of bytes read
    int read(long position, byte[] into, int offset, int count);

    /// Writes bytes at a position, without forcing them to disk.
    void write(long position, byte[] from, int offset, int count);

    /// Fills a range with zeros in small steps and forces them.
    ///
    /// @param gently whether to pause between the steps, so that flushes of other files are not
    ///   delayed
    void zeroFill(long from, long to, boolean gently);

    /// Forces all written bytes and the length of the file.
    void force();

    /// Writes and forces in one operation. At most one append runs at a time. The array must not
    /// change until it is done.
    ///
    /// @param mayBlock whether this call may wait for the disk
    /// @param done runs on the owner's loop if this method returns false; never within this call
    /// @return whether the bytes are durable already
    boolean append(
        long position, byte[] from, int offset, int count, boolean mayBlock, Runnable done);

    @Override
    void close();
  }
}
