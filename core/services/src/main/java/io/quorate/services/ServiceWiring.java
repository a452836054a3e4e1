package io.quorate.services;

import io.quorate.base.Bytes;
import io.quorate.base.FeatureLevel;
import io.quorate.base.accounts.AccountTree;
import io.quorate.consensus.ReplicaId;
import io.quorate.journal.DamageException;
import io.quorate.node.Group;
import io.quorate.node.GroupTasks;
import io.quorate.node.Node;
import io.quorate.node.requests.Callback;
import io.quorate.node.settings.Protocols;
import io.quorate.services.auth.AuthPorts;
import io.quorate.services.auth.Authorizer;
import io.quorate.services.auth.MinPolicyVersions;
import io.quorate.services.backup.BackupService;
import io.quorate.services.backup.LogService;
import io.quorate.services.backup.OlderEntries;
import io.quorate.services.backup.RestoreService;
import io.quorate.services.backup.RestoreTimeout;
import io.quorate.services.backup.TenantRestores;
import io.quorate.services.calls.Calls;
import io.quorate.services.calls.TreeGuard;
import io.quorate.services.commit.Participants;
import io.quorate.services.commit.TransactionLatencies;
import io.quorate.services.commit.TransactionResolver;
import io.quorate.services.commit.TransactionService;
import io.quorate.services.commit.UnfinishedTransactions;
import io.quorate.services.commit.VoteExpiry;
import io.quorate.services.contention.LockWaits;
import io.quorate.services.cut.CutServer;
import io.quorate.services.cut.ReadVersionService;
import io.quorate.services.dev.DevService;
import io.quorate.services.directory.DeletionResolver;
import io.quorate.services.directory.GroupListService;
import io.quorate.services.directory.GroupService;
import io.quorate.services.directory.LeaderHistory;
import io.quorate.services.directory.LeaderMoveService;
import io.quorate.services.directory.OverviewService;
import io.quorate.services.directory.RecentWork;
import io.quorate.services.directory.TakeoverService;
import io.quorate.services.etcd.EtcdServices;
import io.quorate.services.etcd.ReadLatencies;
import io.quorate.services.forwarding.ForwardedServer;
import io.quorate.services.forwarding.Forwarder;
import io.quorate.services.forwarding.ReplicaHints;
import io.quorate.services.groups.AdminSessionService;
import io.quorate.services.groups.GroupRegistry;
import io.quorate.services.groups.KvStores;
import io.quorate.services.groups.LoadingReplica;
import io.quorate.services.groups.ReplicatedMemory;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.health.HealthService;
import io.quorate.services.lease.Lessor;
import io.quorate.services.members.MemberServices;
import io.quorate.services.placement.PlacerTask;
import io.quorate.services.queue.QueueServices;
import io.quorate.services.recovery.RecoveryService;
import io.quorate.services.routing.KnownReplicas;
import io.quorate.services.rpc.RpcError;
import io.quorate.services.rpc.RpcMethods;
import io.quorate.services.rpc.SlowCalls;
import io.quorate.services.space.AutoCompactor;
import io.quorate.services.space.MachineCompactor;
import io.quorate.services.space.Reclaimer;
import io.quorate.services.traffic.RateLimits;
import io.quorate.services.traffic.TopService;
import io.quorate.services.traffic.Traffic;
import io.quorate.services.upkeep.CorruptionCheck;
import io.quorate.services.upkeep.DirectoryPublisher;
import io.quorate.services.upkeep.FeatureLevelRaiser;
import io.quorate.services.upkeep.ReplicaHashes;
import io.quorate.services.upkeep.SessionExpiry;
import io.quorate.services.upkeep.SetbackReport;
import io.quorate.services.upkeep.SpaceReport;
import io.quorate.services.watch.ReplayTurns;
import io.quorate.services.watch.WatchHub;
import io.quorate.services.zookeeper.TreeService;
import io.quorate.store.KvStore;
import io.quorate.store.cluster.directory.GroupDirectory;
import io.quorate.store.cluster.directory.GroupEntry;
import io.quorate.store.cluster.directory.GroupLimits;
import io.quorate.store.cluster.directory.Publication;
import io.quorate.store.cluster.directory.Retention;
import io.quorate.store.cluster.users.Rights;
import io.quorate.store.etcd.command.GroupKind;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.state.apply.Dispatcher;
import io.quorate.store.state.snapshot.Protection;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Starts the services and background tasks of each group of a node.
public final class ServiceWiring {
  /// The settings of all groups.
  ///
  /// @param nodeName the name that the node publishes
  /// @param clientUrls the addresses that the node publishes
  /// @param retention what automatic compactions keep, unless a group has limits of its own
  /// @param corruptionCheckNanos the pause between two corruption checks; 0 if there are none
  public record Settings(
      String nodeName,
      List<String> clientUrls,
      EtcdServices.Settings services,
      Retention retention,
      long corruptionCheckNanos,
      PlacerTask.Settings placement,
      TreeService.Settings trees,
      TreeGuard.Settings treeGuard,
      SlowCalls.Thresholds slowCalls) {
    GroupLimits limits() {
      return new GroupLimits(services.quotaBytes(), retention);
    }
  }

  /// The destinations of the latencies and log lines that the groups report.
  ///
  /// @param info takes log lines about normal operation
  /// @param slowCalls takes log lines about slow calls
  public record Reports(
      ReadLatencies reads,
      TransactionLatencies transactions,
      Consumer<String> info,
      Consumer<String> slowCalls) {}

  /// The store, the watch hub, the lessor and the services of one group.
  public record Parts(KvStore store, WatchHub watches, Lessor lessor, ServedGroup services) {}

  private final Node<Outcome> node;
  private final KvStores stores;
  private final AccountTree accounts;
  private final ReplicatedMemory replicated;
  private final ReplayTurns replayTurns;
  private final Settings settings;
  private final Reports reports;
  private final AuthPorts.@Nullable Audit audit;
  private final SlowCalls slowCalls;
  private final RateLimits rates;
  private final Traffic traffic = new Traffic(this::directory);
  private final LeaderHistory history = new LeaderHistory();
  private final DevService dev = new DevService(this::isReplaced);
  private final Parts ofDefault;
  private final GroupRegistry registry;
  private final MemberServices members;
  private final KnownReplicas replicas;
  private final Forwarder forwarder;
  private final ReplicaHashes hashes;
  private final Participants participants;
  private final MinPolicyVersions minVersions;
  private final SpaceReport space;
  private final SetbackReport setbacks;
  private final TakeoverService takeovers;
  private final Authorizer authorizer;
  private final Calls calls;
  private final RpcMethods rpcs;

  private Supplier<List<String>> warnings = List::of;

  /// Serves the groups that a started node knows, and all that are created later.
  ///
  /// @param stores the node's state machines
  /// @param accounts count the memory that clients make the node hold
  /// @param auth the cryptography for users, and the audit log
  /// @throws DamageException if the data of a group are damaged
  public ServiceWiring(
      Node<Outcome> node,
      KvStores stores,
      AccountTree accounts,
      Settings settings,
      Reports reports,
      AuthPorts auth)
      throws DamageException {
    this.node = node;
    this.stores = stores;
    this.accounts = accounts;
    this.replicated = new ReplicatedMemory(accounts);
    this.replayTurns = new ReplayTurns(node::after);
    this.settings = settings;
    this.reports = reports;
    this.audit = auth.audit();
    this.slowCalls =
        new SlowCalls(
            node, settings.slowCalls(), id -> node.members().label(id), reports.slowCalls());
    this.rates = new RateLimits(node, this::directory);
    this.ofDefault = serve(GroupEntry.DEFAULT, node.group());
    this.registry =
        new GroupRegistry(
            node,
            ofDefault.services(),
            stores,
            this::start,
            this::startLoading,
            settings.placement().servesWithoutDefault());
    this.replicas = new KnownReplicas(node, registry);
    this.forwarder = new Forwarder(node, replicas, new ReplicaHints(ofDefault.store()));
    this.hashes = new ReplicaHashes(node);
    this.participants = new Participants(registry, forwarder);
    this.minVersions = new MinPolicyVersions(ofDefault.services(), registry, participants);
    this.members =
        new MemberServices(
            ofDefault.services(),
            registry::all,
            settings.services(),
            settings.placement(),
            reports.info());
    node.eraser().logTo(reports.info());
    this.space = new SpaceReport(node, registry, reports.info());
    space.addTo(ofDefault.services().tasks());
    this.setbacks = new SetbackReport(node, registry, reports.info());
    setbacks.addTo(ofDefault.services().tasks());
    complete(ofDefault.services());
    registry.open();
    new Reclaimer(node, () -> registry.all().stream().map(ServedGroup::quota))
        .addTo(ofDefault.services().tasks());
    replicated.addTo(ofDefault.services().tasks(), registry::all);
    node.onService(_ -> endStreamsIfOut());
    this.takeovers =
        new TakeoverService(
            registry,
            forwarder,
            settings.services().maxTxnOps(),
            settings.services().maxRequestBytes());
    this.authorizer = new Authorizer(ofDefault.services(), minVersions, forwarder, auth);
    this.calls =
        new Calls(
            registry,
            authorizer,
            forwarder,
            accounts,
            rates,
            settings.treeGuard(),
            new Calls.Records(traffic, slowCalls, audit),
            settings.services().maxTxnOps());
    this.rpcs = ofAll();
  }

  private boolean isReplaced(String name) {
    return ofDefault.store().plan().seats().values().stream()
        .anyMatch(seat -> !seat.hasJoined() && !seat.isLeaving() && seat.formerName().equals(name));
  }

  private GroupDirectory directory() {
    return ofDefault.store().groups();
  }

  /// Builds the API for clients: the methods of `default` and of the whole cluster. Each call
  /// passes the stages of [Calls].
  private RpcMethods ofAll() {
    var served = ofDefault.services();

    served.offer(AdminSessionService.METHODS, new AdminSessionService(registry));
    served.offer(
        GroupService.METHODS, new GroupService(served, registry, minVersions, participants));
    var lists = new GroupListService(served, registry, forwarder, settings.limits());
    served.offer(GroupListService.METHODS, lists);
    served.offer(
        RestoreService.METHODS,
        new RestoreService(
            served,
            registry,
            participants,
            new TenantRestores(served, settings.limits(), accounts)));
    var recoveries = new RecoveryService(served, registry, participants, forwarder, this::rpcs);
    served.offer(RecoveryService.METHODS, recoveries);
    var work = new RecentWork(node, registry::all, members.placer().history());
    var overviews = new OverviewService(served, history, work);
    served.offer(OverviewService.METHODS, overviews);
    served.offer(
        HealthService.METHODS,
        new HealthService(served, members, overviews, lists, dev, this::warningsFor));
    var top = new TopService(served, traffic, accounts, forwarder);
    served.offer(TopService.METHODS, top);
    served.offer(LeaderMoveService.METHODS, new LeaderMoveService(served, registry));
    served.offer(
        TransactionService.METHODS,
        new TransactionService(
            served, registry, participants, reports.transactions(), traffic, settings.services()));
    served.offer(
        ReadVersionService.METHODS,
        new ReadVersionService(served, registry, forwarder, participants));
    served.offer(
        UnfinishedTransactions.METHODS, new UnfinishedTransactions(served, registry, participants));
    served.offer(
        BackupService.METHODS, new BackupService(ofDefault.services(), registry, forwarder));
    var olderEntries = new OlderEntries(node, forwarder);
    served.offer(LogService.METHODS, new LogService(served, registry, olderEntries));
    served.offer(DevService.METHODS, dev);
    served.offer(TakeoverService.METHODS, takeovers);
    var forNodes = calls.methods(ClientApi::named, true);
    CutServer.addTo(forNodes, registry);
    participants.addTo(forNodes);
    lists.addTo(forNodes);
    top.addTo(forNodes);
    olderEntries.addTo(forNodes);
    recoveries.addTo(forNodes);
    if (settings.corruptionCheckNanos() > 0) {
      hashes.addTo(forNodes, registry);
    }
    ForwardedServer.listen(node, accounts, replicas, forNodes);
    return calls.methods(ClientApi::named, false);
  }

  /// Ends the open streams if the node is out of service, so that their clients continue at another
  /// node. Otherwise watches would fall silent, and leases would expire.
  private void endStreamsIfOut() {
    var why = node.outOfService();
    if (why != null) {
      var error = RpcError.outOfService(why);
      forwarder.endStreams(error);
      registry.all().forEach(each -> each.leaderless().endOpen(error));
    }
  }

  private ServedGroup start(String name, Group<Outcome> group) {
    var services = serve(name, group).services();
    services.continueTermsAfter(ofDefault.store().groups().restores().erasBefore(group.number()));
    complete(services);
    return services;
  }

  private void startLoading(LoadingReplica replica) {
    members.steer(replica.group());
    new RestoreTimeout(node, ofDefault.store(), replica)
        .addTo(new GroupTasks(node, replica.group()));
  }

  /// Starts those parts of a group's services that depend on other groups.
  private void complete(ServedGroup services) {
    services.protectBy(() ->
        Protection.of(
            services.number() == Node.DEFAULT_GROUP,
            ofDefault.store().policy().isEnabled(),
            settings.services().peers().clientsNeedCertificates()));
    members.serve(services);
    minVersions.serve(services);
    startTasks(services);
  }

  private Parts serve(String name, Group<Outcome> group) {
    var store = stores.take(group.number());
    group.onElectionEvent(event -> {
      var protocol = Protocols.named(group.replica().era().protocol());
      reports
          .info()
          .accept(GroupEntry.logLine(name, event.describe(this::nameOf, protocol::describeTerm)));
      history.add(node.now(), group, name, event, this::nameOf);
    });
    auditOwnChanges(name, store);
    var hub = new WatchHub(store, replayTurns);
    hub.whileWatched(group::awaitDecisions);
    var locks = new LockWaits(node, group, store);
    var lessor = new Lessor(node, group, store, locks);
    var services =
        EtcdServices.of(
            node,
            name,
            group,
            store,
            hub,
            locks,
            replicated,
            lessor,
            reports.reads(),
            rights -> warningsFor(rights).all(),
            settings.services());
    QueueServices.addTo(services, hub, this::proposeElsewhere);
    TreeService.addTo(services, rates, settings.trees());
    return new Parts(store, hub, lessor, services);
  }

  /// Writes a line to the audit log for each change that no client has asked for, such as the
  /// expiry of a lease.
  private void auditOwnChanges(String group, KvStore store) {
    var log = audit;

    if (log != null) {
      store.observe(
          Dispatcher.OwnChanges.class,
          (type, first, last) -> {
            for (long revision = first; revision <= last; revision++) {
              log.lines()
                  .accept(
                      new AuthPorts.AuditRecord(
                          node.wallMillis(),
                          "",
                          "",
                          "",
                          group,
                          "Node/" + type.label(),
                          "",
                          "OK",
                          revision));
            }
          });
    }
  }

  private boolean proposeElsewhere(int group, Bytes command, Callback<Outcome> call) {
    boolean exists = registry.exists(group);
    if (exists) {
      participants.proposeElsewhere(group, command, call);
    }
    return exists;
  }

  private void startTasks(ServedGroup services) {
    var group = services.group();
    var store = services.store();
    var tasks = services.tasks();
    var publication =
        new Publication(
            node.id(),
            settings.nodeName(),
            settings.clientUrls(),
            settings.services().version(),
            FeatureLevel.UNDERSTOOD);
    new DirectoryPublisher(node, group, store, publication).addTo(tasks);
    // Only `default` logs its feature level, because operators need to know no other group's level.
    new FeatureLevelRaiser(
            node, group, store, group.number() == Node.DEFAULT_GROUP ? reports.info() : line -> {})
        .addTo(tasks);
    followLimits(services);
    services.quota().addTo(tasks);
    if (group.number() != Node.DEFAULT_GROUP) {
      new MachineCompactor(group, store).addTo(tasks);
    }
    if (settings.corruptionCheckNanos() > 0) {
      new CorruptionCheck(services, forwarder, hashes)
          .addTo(tasks, settings.corruptionCheckNanos());
    }
    new TransactionResolver(node, participants, services).addTo(tasks);
    new VoteExpiry(services).addTo(tasks);
    new DeletionResolver(node, services, ofDefault.store()).addTo(tasks);
    new SessionExpiry(services).addTo(tasks);
  }

  private void followLimits(ServedGroup services) {
    var store = services.store();
    var tasks = services.tasks();
    var compactor = new AutoCompactor(tasks, services.group(), store);
    Consumer<GroupLimits> follow =
        own -> {
          boolean isTree = store.kind() == GroupKind.TREE;
          var limits = own.effective(isTree, settings.limits());
          services
              .quota()
              .set(
                  limits.quotaBytes(),
                  limits.retention() instanceof Retention.Fitting
                      || (isTree && own.retention() instanceof Retention.LeftToNode),
                  isTree || !(limits.retention() instanceof Retention.Everything));
          compactor.retain(limits.retention());
        };
    registry.followLimits(services.number(), follow);
    tasks.once(
        () -> store.kind() == GroupKind.TREE,
        () -> follow.accept(ofDefault.store().groups().limitsOf(services.number())));
  }

  private HealthService.Warnings warningsFor(Rights rights) {
    var others = new ArrayList<>(setbacks.warnings());
    others.addAll(warnings.get());
    if (rights.isRoot()) {
      registry.all().forEach(each -> others.addAll(each.warningsForRoot()));
    }
    return new HealthService.Warnings(space.warnings(), node.sickNodes().warnings(), others);
  }

  private String nameOf(ReplicaId replica) {
    return node.members().label(replica.node());
  }

  /// Adds the warnings of the process to the node's status. The caller supplies them, because the
  /// node knows nothing about files and certificates. This is called before the first client
  /// connects.
  public void warnOf(Supplier<List<String>> ofProcess) {
    warnings = ofProcess;
  }

  /// The methods for the clients of all groups.
  public RpcMethods rpcs() {
    return rpcs;
  }

  public TakeoverService takeovers() {
    return takeovers;
  }

  public DevService dev() {
    return dev;
  }

  public Parts ofDefault() {
    return ofDefault;
  }

  public GroupRegistry registry() {
    return registry;
  }

  public AccountTree accounts() {
    return accounts;
  }

  public Traffic traffic() {
    return traffic;
  }

  public Calls calls() {
    return calls;
  }

  public Authorizer authorizer() {
    return authorizer;
  }

  public SlowCalls slowCalls() {
    return slowCalls;
  }

  public MemberServices members() {
    return members;
  }

  public Forwarder forwarder() {
    return forwarder;
  }

  /// Whether the node is in service, and has all the replicas and votes that its role gives it. A
  /// rollout should wait for that before it stops the next node.
  public boolean isSettled() {
    return node.outOfService() == null && members.hasItsRole();
  }
}
