package io.quorate.system.kubernetes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;

/// The volumes of pods, as directories. A claim that is made again has a new, empty one.
record Volumes(ControlPlane api, Path directory) {
  /// The directories of a pod by name. Waits for missing claims, secrets and ConfigMaps.
  Map<String, Path> of(Resource pod) throws IOException, InterruptedException {
    var found = new HashMap<String, Path>();
    for (var volume : pod.list("spec.volumes")) {
      var name = volume.text("name");
      var claim = volume.text("persistentVolumeClaim.claimName");
      var place = claim.isEmpty() ? directory.resolve(pod.uid(), name) : ofClaim(claim);
      Files.createDirectories(place);
      if (volume.has("secret")) {
        write(volume.text("secret.secretName"), volume.at("secret"), place);
      }
      if (volume.has("configMap")) {
        var files = await("configmaps/" + volume.text("configMap.name")).map("data");
        for (var file : files.entrySet()) {
          Files.writeString(place.resolve(file.getKey()), file.getValue());
        }
      }
      for (var source : volume.list("projected.sources")) {
        write(source.text("secret.name"), source.at("secret"), place);
      }
      found.put(name, place);
    }
    return found;
  }

  private Path ofClaim(String name) throws IOException, InterruptedException {
    return directory.resolve(await("persistentvolumeclaims/" + name).uid());
  }

  Map<String, byte[]> secret(String name) throws IOException, InterruptedException {
    var files = new HashMap<String, byte[]>();
    await("secrets/" + name)
        .map("data")
        .forEach((key, value) -> files.put(key, Base64.getDecoder().decode(value)));
    return files;
  }

  private Resource await(String path) throws IOException, InterruptedException {
    var found = api.find(path);
    while (found.isEmpty()) {
      Thread.sleep(Kubelet.INTERVAL);
      found = api.find(path);
    }
    return found.get();
  }

  private void write(String secret, Resource source, Path place)
      throws IOException, InterruptedException {
    for (var file : secret(secret).entrySet()) {
      if (!source.has("items")) {
        Files.write(place.resolve(file.getKey()), file.getValue());
      }
      for (var item : source.list("items")) {
        if (item.text("key").equals(file.getKey())) {
          Files.write(place.resolve(item.text("path")), file.getValue());
        }
      }
    }
  }
}
