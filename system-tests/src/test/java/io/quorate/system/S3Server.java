package io.quorate.system;

import java.io.IOException;

/// The commands for a test with the S3 server MinIO.

public final class S3Server {
  private S3Server() {}

  /// The shell command of the server. Each directory in `directory` is a bucket.
  public static String command(String address, String directory) {
    return "env MINIO_ROOT_USER=ACCESS-KEY MINIO_ROOT_PASSWORD=SECRET-KEY MINIO_BROWSER=off MINIO_UPDATE=off minio server --address %s --certs-dir '%2$s.certs' '%2$s'"
        .formatted(address, directory);
  }

  /// The manual's commands that create the file `upload.env`, for that server.
  public static String uploadEnv(String address) throws IOException {
    return Page.CONTINUOUS_BACKUP
        .block("RCLONE_CONFIG_OFFSITE_TYPE")
        .replace("https://s3.example.com", "http://" + address);
  }
}
