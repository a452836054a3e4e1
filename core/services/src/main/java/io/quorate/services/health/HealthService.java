package io.quorate.services.health;

import io.quorate.api.quorate.ChangesResponse;
import io.quorate.api.quorate.Finding;
import io.quorate.api.quorate.Finding.Severity;
import io.quorate.api.quorate.GroupStatus;
import io.quorate.api.quorate.GroupsGrpc;
import io.quorate.api.quorate.HealthRequest;
import io.quorate.api.quorate.HealthResponse;
import io.quorate.api.quorate.ListGroupsResponse;
import io.quorate.api.quorate.OverviewResponse;
import io.quorate.node.requests.Countdown;
import io.quorate.services.dev.DevService;
import io.quorate.services.directory.GroupListService;
import io.quorate.services.directory.OverviewService;
import io.quorate.services.etcd.NodeTrouble;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.members.MemberServices;
import io.quorate.services.rpc.ApiMethod;
import io.quorate.services.rpc.Effect;
import io.quorate.services.rpc.MethodTable;
import io.quorate.services.rpc.Right;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.Scope;
import io.quorate.store.cluster.users.Rights;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Answers `Groups/Health`: gathers the [Facts] for a caller, and judges them.
public final class HealthService {
  public static final MethodTable<HealthService> METHODS =
      MethodTable.of(
          ApiMethod.of(
                  GroupsGrpc.getHealthMethod(),
                  Scope.CLUSTER,
                  Effect.INSPECTS_CLUSTER,
                  Right.OWN_GROUPS)
              .unary(HealthService::health));

  /// The warnings of this node, by their source.
  public record Warnings(List<String> ofSpace, List<String> ofSickNodes, List<String> others) {
    public List<String> all() {
      return Stream.of(ofSpace, ofSickNodes, others).flatMap(List::stream).toList();
    }
  }

  /// The answers for one call, which arrive in any order.
  private static final class Answers {
    ChangesResponse changes = ChangesResponse.getDefaultInstance();
    OverviewResponse overview = OverviewResponse.getDefaultInstance();
    ListGroupsResponse list = ListGroupsResponse.getDefaultInstance();
  }

  private static final String TROUBLESHOOTING =
      "See \"When something fails\" in docs/operations/troubleshooting.md.";

  private final ServedGroup served;
  private final MemberServices members;
  private final OverviewService overviews;
  private final GroupListService lists;
  private final DevService dev;
  private final Function<Rights, Warnings> warnings;

  /// Creates the service.
  ///
  /// @param served the group `default`
  public HealthService(
      ServedGroup served,
      MemberServices members,
      OverviewService overviews,
      GroupListService lists,
      DevService dev,
      Function<Rights, Warnings> warnings) {
    this.served = served;
    this.members = members;
    this.overviews = overviews;
    this.lists = lists;
    this.dev = dev;
    this.warnings = warnings;
  }

  private void health(Rpc.Metadata metadata, HealthRequest request, Rpc.Reply reply) {
    var caller = metadata.caller();
    var answers = new Answers();
    // Only root makes the node ask all others for their reports, because that survey is not shared.
    boolean asksNodes = caller.permit().rights().isRoot();
    List<Consumer<Runnable>> questions =
        List.of(
            done -> members.changes(asksNodes, keeping(it -> answers.changes = it, done)),
            done -> overviews.overview(caller, keeping(it -> answers.overview = it, done)),
            done -> lists.list(caller, keeping(it -> answers.list = it, done)));
    Countdown.forAll(
        questions, Consumer::accept, () -> reply.complete(judge(metadata, request, answers)));
  }

  private static <T> Consumer<T> keeping(Consumer<T> keep, Runnable done) {
    return keep.andThen(_ -> done.run());
  }

  private HealthResponse.Builder judge(
      Rpc.Metadata metadata, HealthRequest request, Answers answers) {
    var rights = metadata.caller().permit().rights();
    var directory = served.store().groups();
    var only = directory.resolve(request.getGroup(), metadata.caller().home());
    var groups =
        answers.list.getGroupsList().stream()
            .filter(group -> only.isEmpty() || group.getName().equals(only))
            .toList();
    var maintained =
        groups.stream()
            .map(GroupStatus::getName)
            .filter(name -> rights.mayMaintain(directory.numberOf(name).orElse(0)))
            .collect(Collectors.toCollection(TreeSet::new));
    var facts =
        new Facts(
            answers.changes, answers.overview, groups, rights.isRoot(), maintained, dev.isInUse());
    var response = HealthResponse.newBuilder().setHeader(served.header(served.store().revision()));
    return rights.isRoot()
        ? response.setChanges(answers.changes).addAllFindings(facts.judge(ofNode(metadata)))
        : response.addAllFindings(facts.judge(List.of()));
  }

  private List<Finding.Builder> ofNode(Rpc.Metadata metadata) {
    var found = new ArrayList<Finding.Builder>();
    var trouble = NodeTrouble.of(served);
    var own = warnings.apply(NodeTrouble.rightsForWarnings(metadata));
    var problem = "On this node, ";
    add(Severity.OUTAGE, problem, trouble.ofDisk(), "See docs/operations/recovery.md.", found);
    add(Severity.OUTAGE, problem, trouble.ofReplica(), "It serves again by itself.", found);
    add(
        Severity.OUTAGE,
        "Another node rejects this one: ",
        trouble.refusals(),
        "Put back the data directory of its last run, or replace the member.",
        found);
    var warns = "This node warns: ";
    add(Severity.WARNING, warns, own.ofSpace, "See \"Disk space\" in docs/reliability.md.", found);
    add(Severity.WARNING, warns, own.ofSickNodes, "See docs/operations/slow-nodes.md.", found);
    add(Severity.WARNING, warns, own.others, TROUBLESHOOTING, found);
    var ofSessions = served.sessions().answerBudget().warning().stream().toList();
    add(Severity.WARNING, warns, ofSessions, TROUBLESHOOTING, found);
    return found;
  }

  private static void add(
      Severity severity,
      String start,
      List<String> texts,
      String remedy,
      List<Finding.Builder> to) {
    texts.forEach(
        text -> to.add(Wording.finding(severity, start + text + ".", remedy).setIsOfNode(true)));
  }
}
