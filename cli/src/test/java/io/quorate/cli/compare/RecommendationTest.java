package io.quorate.cli.compare;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.simulation.experiment.ReadOption;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/// Checks how the command's options lead to the recommended configuration.
class RecommendationTest {
  private static Demand demand(String arguments) {
    var words = ("--round-trips " + arguments).split(" ", -1);
    return requireNonNull(CommandLine.populateCommand(new DemandOptions(), words).parse());
  }

  private static Choice choice(
      String protocol, int voters, ReadOption reads, double read, double write, double failOver) {
    var pause = Samples.of(Collections.nCopies(4, failOver));
    return new Choice(
        protocol,
        List.of("b", "a", "c", "a", "b").subList(0, voters),
        reads,
        120,
        List.of(new Choice.Times("a", "a", 1, read, write)),
        pause,
        pause);
  }

  /// The simulation sees only the distances between regions and their shares of the load, so equal
  /// inputs give equal figures.
  @ParameterizedTest
  @ValueSource(
      strings = {"20,140,90", "90,20,140", "90,140,20", "140,20,90", "z:y=140,x:z=20,y:x=90"})
  void orderOfTheRegionsDoesNotMatter(String roundTrips) {
    assertThat(demand(roundTrips))
        .usingRecursiveComparison()
        .ignoringFields("names")
        .isEqualTo(demand("20,90,140"));
  }

  @Test
  void namesAndClientsStayWithTheirRegions() {
    var demand = demand("us:asia=140,asia:eu=90,us:eu=20 --clients us=3,asia --writes 5%");
    assertThat(demand.names()).containsExactly("eu", "us", "asia");
    assertThat(demand.clients()).containsExactly(0.0, 0.75, 0.25);
    assertThat(demand.writes()).isEqualTo(0.05);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "90,140,20 --clients c | 3 | LEASE | c b a",
        "30,80,100 --clients b | 5 | LEASE | b a a b c",
        "eu:us=80 --clients us | 3 | NONE | us eu us",
        "10,20,25,200,200,200 --clients a | 3 | LEASE | a b c",
      })
  void votersAndLeaderFollowTheClients(String options, int size, ReadOption reads, String voters) {
    var demand = demand(options);
    var found =
        Layout.best(demand, size, reads).voters().stream().map(demand.names()::get).toList();
    assertThat(found).startsWith(voters.substring(0, voters.indexOf(' ')));
    assertThat(found).containsExactlyInAnyOrder(voters.split(" ", -1));
  }

  @Test
  void regionsHaveNamesInAnyScript() {
    assertThat(demand("São-Paulo:東京=250 --clients São-Paulo").names())
        .containsExactlyInAnyOrder("São-Paulo", "東京");
  }

  @Test
  void longRoundTripNeedsALongerElectionTimeout() {
    var choices = List.of(choice("raft", 3, ReadOption.NONE, 30, 30, 100));
    assertThat(Recommendation.of(demand("20,90,220"), choices).notes())
        .anyMatch(note -> note.contains("at least 1100 (milliseconds)"));
  }

  @Test
  void regionWithoutAVoterCallsTheNearestOne() {
    var layout = new Layout(demand("10,20,25,220,210,200"), List.of(0, 1, 2));
    assertThat(layout.times(_ -> 1e6, _ -> 2e6).getLast())
        .isEqualTo(new Choice.Times("d", "c", 0.25, 201, 202));
  }

  @Test
  void shareOfWritesDecidesTheReadOption() {
    var plain = choice("raft", 3, ReadOption.NONE, 30, 30, 100);
    var local = choice("raft", 3, ReadOption.LOCAL, 0, 150, 220);
    var choices = List.of(plain, local);
    assertThat(Recommendation.of(demand("1,2,3 --writes 25"), choices).best()).isEqualTo(plain);
    assertThat(Recommendation.of(demand("1,2,3 --writes 5"), choices).best().commands())
        .containsExactly(
            "quorate group create app --protocol raft --replicas 3 --zones a,b,c --leader-zone b"
                + " --local-reads 120ms");
  }

  @Test
  void equallyFastChoicesAreRankedByTheirSimplicityAndFailOver() {
    var slow = choice("raft", 3, ReadOption.NONE, 30, 30, 503);
    var quick = choice("paxos", 3, ReadOption.NONE, 31, 31, 200);
    var five = choice("raft", 5, ReadOption.NONE, 30, 30, 57);
    var lease = choice("raft", 3, ReadOption.LEASE, 29, 30, 57);
    var recommendation = Recommendation.of(demand("1,2,3"), List.of(lease, five, slow, quick));
    assertThat(recommendation.choices()).containsExactly(quick, slow, five, lease);
    assertThat(recommendation.alternatives())
        .satisfiesExactly(
            next -> assertThat(next).startsWith("Next best is raft with 3 voters"),
            more -> assertThat(more).contains("5 voters (2 in a,", "57 ms instead of 200 ms"),
            other -> assertThat(other).contains("--leader-lease 500ms"));
  }
}
