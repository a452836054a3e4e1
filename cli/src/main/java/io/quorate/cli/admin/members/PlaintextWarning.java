package io.quorate.cli.admin.members;

import io.quorate.cli.output.Text;
import io.quorate.client.Member;
import java.util.List;
import java.util.Optional;

/// The warning for a member that gets an http URL in a cluster with TLS. The commands do not refuse
/// that URL, because a cluster may mix both schemes, for example while it moves back from TLS.
final class PlaintextWarning {
  private PlaintextWarning() {}

  /// @param node the member that has got the URLs
  /// @param members from before the change
  static Optional<String> of(long node, List<String> peerUrls, List<Member> members) {
    var inUse =
        members.stream()
            .flatMap(member -> member.peerUrls().stream())
            .filter(url -> !peerUrls.contains(url))
            .toList();
    boolean usesTls = !inUse.isEmpty() && inUse.stream().allMatch(PlaintextWarning::isTls);
    if (!usesTls || peerUrls.stream().allMatch(PlaintextWarning::isTls)) {
      return Optional.empty();
    }
    var corrected = peerUrls.stream().map(url -> url.replace("http://", "https://")).distinct();
    return Optional.of(
        "Warning: the cluster uses TLS between its nodes, but a peer URL with http:// does not. Unless you intend that, use https:// in the flags of the node too, and run: quorate member update %s --peer-urls %s"
            .formatted(Text.id(node), String.join(",", corrected.toList())));
  }

  private static boolean isTls(String url) {
    return url.startsWith("https://");
  }
}
