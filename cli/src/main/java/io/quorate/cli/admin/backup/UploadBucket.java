package io.quorate.cli.admin.backup;

import io.quorate.archive.upload.Bucket;
import io.quorate.base.Risk;
import io.quorate.journal.DiskException;
import io.quorate.server.disk.ScratchDirectory;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;

/// The bucket to which `quorate backup run` uploads. Each upload is passed to rclone as a file
/// instead of a stream, because rclone would mistake a broken pipe for the end of the content, and
/// would write a stream in place instead of atomically.
final class UploadBucket implements Bucket {
  private static final int BUFFER_BYTES = 1 << 16;

  private final Rclone remote;
  private final Path directory;
  private volatile boolean isSuitable;

  /// Creates the bucket for the upload of one archive directory.
  ///
  /// @param directory the local directory that holds the archive
  UploadBucket(Rclone remote, Path directory, List<Risk> accepted) {
    this.remote = remote;
    this.directory = directory;
    this.isSuitable = accepted.contains(Risk.IN_PLACE_UPLOAD);
  }

  @Override
  public SortedMap<String, Long> list() throws IOException {
    return remote.list();
  }

  @Override
  public InputStream read(String name, long offset) throws IOException {
    return remote.read(name, offset);
  }

  @Override
  public void put(String name, InputStream content, long length) throws IOException {
    var temporary = Path.of(System.getProperty("java.io.tmpdir"));
    try (var scratch = new ScratchDirectory(temporary, "quorate-upload-")) {
      var file = scratch.content().resolve(name);
      try (var out = Files.newOutputStream(file)) {
        for (long left = length; left > 0; ) {
          var bytes = content.readNBytes((int) Math.min(left, BUFFER_BYTES));
          if (bytes.length == 0) {
            throw new IOException("the local file has become shorter");
          }
          out.write(bytes);
          left -= bytes.length;
        }
      }
      upload(file, name);
    } catch (DiskException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  @Override
  public void copy(String local, String name) throws IOException {
    upload(directory.resolve(local), name);
  }

  /// Uploads a file, if the remote replaces files atomically. That is checked here and not at the
  /// start, because the archive must begin even while the remote is down.
  private void upload(Path file, String name) throws IOException {
    if (!isSuitable && !remote.replacesAtomically()) {
      throw new IOException(
          Risk.IN_PLACE_UPLOAD.refusal(
              "rclone may write files of this remote in place, so an interrupted upload could"
                  + " destroy moments that were safe. Use object storage, or a directory, SFTP or"
                  + " SMB with rclone 1.63 or later"));
    }
    isSuitable = true;
    remote.upload(file, name);
  }

  @Override
  public void delete(List<String> names) throws IOException {
    remote.delete(names);
  }
}
