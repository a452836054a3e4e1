package io.quorate.bench.scenes;

import static java.util.Objects.requireNonNullElse;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The changes of leader that the logs of a cluster show, by group. The logs are needed because no
/// metric distinguishes an election from a hand-over.
record LeaderChanges(Map<String, Integer> termsByGroup, Map<String, Integer> handOversByGroup) {
  private static final String GROUP = "(?:group (\\w+): )?";
  private static final Pattern TERM = Pattern.compile(GROUP + "\\w+ is the leader in [^:]+");
  private static final Pattern HAND_OVER = Pattern.compile(GROUP + "handing leadership over");

  static LeaderChanges in(List<String> logs) {
    var all = String.join("\n", logs);
    // Log lines about the same term are counted once, because each node logs the term, and may log
    // it again after it has lost the leader for a while.
    var terms = new TreeMap<String, MatchResult>();
    TERM.matcher(all).results().forEach(term -> terms.put(term.group(), term));
    return new LeaderChanges(
        byGroup(terms.values().stream()), byGroup(HAND_OVER.matcher(all).results()));
  }

  private static Map<String, Integer> byGroup(Stream<MatchResult> lines) {
    var counts = new TreeMap<String, Integer>();
    lines.forEach(
        line -> counts.merge(requireNonNullElse(line.group(1), "default"), 1, Integer::sum));
    return counts;
  }

  LeaderChanges since(LeaderChanges before) {
    return new LeaderChanges(
        minus(termsByGroup, before.termsByGroup), minus(handOversByGroup, before.handOversByGroup));
  }

  private static Map<String, Integer> minus(Map<String, Integer> all, Map<String, Integer> some) {
    var rest = new TreeMap<>(all);
    rest.replaceAll((group, count) -> Math.max(0, count - some.getOrDefault(group, 0)));
    return rest;
  }

  /// Returns the number of elections, which is the number of new terms that no hand-over explains.
  int elections() {
    return minus(termsByGroup, handOversByGroup).values().stream().reduce(0, Integer::sum);
  }

  int handOvers() {
    return handOversByGroup.values().stream().reduce(0, Integer::sum);
  }

  int mostHandOvers() {
    return handOversByGroup.values().stream().reduce(0, Math::max);
  }
}
