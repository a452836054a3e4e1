package io.quorate.server.restore;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.server.config.UsageException;
import io.quorate.server.disk.FileDisk;
import io.quorate.store.cluster.directory.GroupDirectory;
import io.quorate.store.cluster.directory.Topology;
import io.quorate.store.cluster.restore.LoadPart;
import io.quorate.store.state.snapshot.PartWriter;
import io.quorate.store.state.snapshot.SnapshotFormat;
import io.quorate.store.state.snapshot.SnapshotReader;
import io.quorate.store.state.snapshot.StoreImport;
import io.quorate.store.storage.mvcc.Meta;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;

/// A snapshot file of Quorate or etcd. It is verified completely before use.
public final class SnapshotFile {
  private static final int BUFFER = 1 << 16;
  private static final String WRONG_CHECKSUM = "its SHA-256 checksum does not match";
  private static final String CHANGED = "it has changed during the restore";

  private final Path path;
  private final boolean skipHashCheck;
  private final Progress progress;

  public SnapshotFile(Path path) {
    this(path, false, Progress.NONE);
  }

  /// Refers to a snapshot file, without reading it yet.
  ///
  /// @param skipHashCheck whether a file of etcd may have a wrong SHA-256, or none
  public SnapshotFile(Path path, boolean skipHashCheck, Progress progress) {
    this.path = path;
    this.skipHashCheck = skipHashCheck;
    this.progress = progress;
  }

  /// The summary of a complete file.
  ///
  /// @param bytes size of the file
  /// @param sha256 the checksum at the end, which covers everything before it
  public record Status(SnapshotReader.Summary summary, long bytes, String sha256) {
    /// Whether etcd wrote the file. Such a file does not contain the id of its cluster.
    public boolean isOfEtcd() {
      return summary.head().cluster() == 0;
    }

    /// A copy of this status with the cluster id and the revisions after a restore.
    Status restoredIn(long cluster, Meta.Revisions revisions) {
      var head = new SnapshotFormat.Head(cluster, revisions.newest(), revisions.compacted());
      var restored =
          new SnapshotReader.Summary(
              head, summary.changes(), summary.groups(), revisions.gap(), List.of(), Topology.NONE);
      return new Status(restored, bytes, sha256);
    }
  }

  /// Reads and verifies the file.
  ///
  /// @throws UsageException if the file is unreadable, damaged or not a snapshot
  public Status check() {
    var status =
        reading(file ->
            BoltFile.begins(file)
                ? checkEtcd(new EtcdSnapshot(file), file.size())
                : checkOwn(file));
    long revision = status.summary().head().newest();
    if (revision > LoadPart.MAX_SAVED_REVISION) {
      throw damaged("its revision %s leaves no room for further writes".formatted(revision));
    }
    return status;
  }

  private Status checkOwn(SeekableByteChannel file) throws IOException, MalformedException {
    var reader = new SnapshotReader();
    var trailer = read(file, reader, Progress.Step.CHECKING);
    return new Status(reader.summary(), file.size(), hex(trailer));
  }

  private Status checkEtcd(EtcdSnapshot etcd, long bytes) throws IOException, MalformedException {
    if (!skipHashCheck && !etcd.hasChecksum()) {
      throw new UsageException(
          "the snapshot %s has no SHA-256 at its end: copy the file again, or add --skip-hash-check if it is a copy of etcd's member/snap/db"
              .formatted(path));
    }
    var hash = etcd.hash(progress);
    if (!skipHashCheck && !hash.equals(etcd.checksum())) {
      throw new MalformedException(WRONG_CHECKSUM);
    }
    var content = etcd.readInto(StoreImport.Sink.NONE, progress, Progress.Step.CHECKING);
    var revisions = content.revisions();
    var head = new SnapshotFormat.Head(0, revisions.newest(), revisions.compacted());
    var summary = new SnapshotReader.Summary(head, content.changes(), GroupDirectory.EMPTY);
    return new Status(summary, bytes, hex(hash));
  }

  /// The users and roles of a file that [#check] has accepted.
  public StoreImport.Users users() {
    return reading(SnapshotUsers::in);
  }

  private static String hex(Bytes checksum) {
    return HexFormat.of().formatHex(checksum.toArray());
  }

  /// Passes the content of the file to a writer, whether the file is from Quorate or from etcd. The
  /// caller has to finish the writer.
  ///
  /// @param checked the result of [#check]
  /// @throws UsageException if the file has changed since then
  public void readInto(PartWriter parts, Status checked) {
    if (checked.isOfEtcd()) {
      importInto(parts, checked);
    } else if (!hex(readInto(parts.reader())).equals(checked.sha256())) {
      throw damaged(CHANGED);
    }
  }

  /// Passes the content of a snapshot file of etcd to a sink.
  ///
  /// @param checked the result of [#check]
  /// @throws UsageException if the file has changed since then
  EtcdSnapshot.Content importInto(StoreImport.Sink sink, Status checked) {
    return reading(file -> {
      var content = new EtcdSnapshot(file).readInto(sink, progress, Progress.Step.RESTORING);
      if (content.changes() != checked.summary().changes()
          || content.revisions().newest() != checked.summary().head().newest()) {
        throw new MalformedException(CHANGED);
      }
      return content;
    });
  }

  /// Passes all parts of the snapshot to a reader in their order.
  ///
  /// @return the file's trailer, which is its SHA-256 checksum
  /// @throws UsageException if the file is unreadable, damaged or not a snapshot
  Bytes readInto(SnapshotReader reader) {
    return reading(file -> read(file, reader, Progress.Step.RESTORING));
  }

  private interface Reading<T> {
    T from(SeekableByteChannel file) throws IOException, MalformedException;
  }

  private <T> T reading(Reading<T> reading) {
    // Anything but a regular file is refused before it is opened, because opening a pipe would wait
    // for its writer.
    if (Files.exists(path) ? !Files.isRegularFile(path) : path.toString().equals("-")) {
      throw new UsageException(
          "%s is not a regular file, and a snapshot is read twice: save it to a file first"
              .formatted(path));
    }
    try (var file = Files.newByteChannel(path)) {
      return reading.from(file);
    } catch (EOFException e) {
      throw damaged("it is incomplete");
    } catch (MalformedException e) {
      throw damaged(e.getMessage());
    } catch (IOException e) {
      throw unreadable(e);
    }
  }

  private Bytes read(SeekableByteChannel file, SnapshotReader reader, Progress.Step step)
      throws IOException, MalformedException {
    long length = file.size() - SnapshotFormat.TRAILER;
    if (length < SnapshotFormat.BLOCK) {
      throw new MalformedException(
          "it is too short to be a snapshot (a compressed one must be unpacked first)");
    }
    var digest = SnapshotFormat.digest();
    var buffered = new BufferedInputStream(Channels.newInputStream(file.position(0)), BUFFER);
    var in = new DataInputStream(new DigestInputStream(buffered, digest));
    SnapshotReader.checkBeginning(in.readInt(), in.readInt());
    long left = length - 8;
    for (int part = in.readInt(); part != 0; part = in.readInt()) {
      left -= 4 + (long) part;
      if (part < 0 || part > SnapshotFormat.MAX_PART || left < 0) {
        throw new MalformedException("a part has an invalid length: " + part);
      }
      reader.add(Bytes.of(in.readNBytes(part)));
      progress.onProgress(step, length - left, length);
    }
    left -= 4;
    if (left < 0 || left >= SnapshotFormat.BLOCK) {
      throw new MalformedException("there are surplus bytes at the end");
    }
    // The padding is read and not skipped, because skipped bytes would be missing from the digest.
    in.readFully(new byte[(int) left]);
    var trailer = buffered.readNBytes(SnapshotFormat.TRAILER);
    if (!Arrays.equals(digest.digest(), trailer)) {
      throw new MalformedException(WRONG_CHECKSUM);
    }
    return Bytes.of(trailer);
  }

  private UsageException damaged(String what) {
    return new UsageException(
        "the snapshot %s is not usable: %s; copy the file again, or save a new snapshot"
            .formatted(path, what));
  }

  private UsageException unreadable(IOException e) {
    return new UsageException("cannot read %s: %s".formatted(path, FileDisk.reason(e)));
  }
}
