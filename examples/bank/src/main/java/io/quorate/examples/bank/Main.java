package io.quorate.examples.bank;

import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.ReadVersion;
import io.quorate.embedded.EmbeddedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/// The command-line program of the bank example.
public final class Main {
  private static final String USAGE =
      """
      Usage: examples/run bank [COMMAND]

      branch NAME [raft|paxos|zab]      open a branch
      open BRANCH/OWNER                 open an account
      deposit ACCOUNT AMOUNT [REF]      pay in cash
      pay FROM TO AMOUNT [REF]          move money; with a reference, it is safe to repeat
      show ACCOUNT                      print a statement
      report                            print all balances
      move BRANCH SHARD                 move a branch to another group, which may be new
      feed [POSITION]                   print all payments from now on, or after a position

      The commands use the cluster at QUORATE_ENDPOINTS, or else at 127.0.0.1:2379.
      Without a command, all of them are shown on a cluster of their own.\
      """;

  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final Bank bank;

  private Main(QuorateClient quorate) {
    bank = new Bank(quorate.within(TIMEOUT));
  }

  public static void main(String[] arguments) throws InterruptedException {
    try {
      if (arguments.length == 0) {
        demonstrate();
        return;
      }
      try (var quorate = connect()) {
        if (!new Main(quorate).run(arguments)) {
          System.err.println(USAGE);
          System.exit(2);
        }
      }
    } catch (BankException | QuorateException | IllegalArgumentException e) {
      System.err.println(e.getMessage());
      System.exit(1);
    }
  }

  /// Connects to the cluster that the environment variable `QUORATE_ENDPOINTS` names. All keys get
  /// a prefix, so that they do not mix with the keys of other programs.
  private static QuorateClient connect() {
    var named = System.getenv().getOrDefault("QUORATE_ENDPOINTS", "").strip().split("[\\s,]+");
    return QuorateClient.builder()
        .endpoints(named[0].isEmpty() ? new String[] {"127.0.0.1:2379"} : named)
        .namespace("bank/")
        .build();
  }

  /// Runs a command.
  ///
  /// @return false if the arguments are not a known command
  private boolean run(String... command) {
    var arguments = Arrays.asList(command).subList(1, command.length);
    switch (command[0] + " " + arguments.size()) {
      case "branch 1" -> bank.openBranch(arguments.get(0), "");
      case "branch 2" -> bank.openBranch(arguments.get(0), arguments.get(1));
      case "open 1" -> bank.open(Account.parse(arguments.get(0)));
      case "deposit 2" -> deposit(arguments, newReference());
      case "deposit 3" -> deposit(arguments, arguments.get(2));
      case "pay 3" -> pay(arguments, newReference());
      case "pay 4" -> pay(arguments, arguments.get(3));
      case "show 1" -> show(Account.parse(arguments.get(0)));
      case "report 0" -> report();
      case "move 2" -> bank.move(arguments.get(0), arguments.get(1));
      case "feed 0" -> feed(bank.now());
      case "feed 1" -> feed(ReadVersion.parse(arguments.get(0)));
      default -> {
        return false;
      }
    }
    return true;
  }

  private static String newReference() {
    return UUID.randomUUID().toString().substring(0, 8);
  }

  private void pay(List<String> arguments, String reference) {
    pay(
        Account.parse(arguments.get(0)),
        Account.parse(arguments.get(1)),
        arguments.get(2),
        reference);
  }

  private void deposit(List<String> arguments, String reference) {
    var account = Account.parse(arguments.get(0));
    pay(Account.cash(account.branch()), account, arguments.get(1), reference);
  }

  private void pay(Account from, Account to, String amount, String reference) {
    try {
      boolean isNew = bank.pay(reference, from, to, Money.parse(amount));
      System.out.println((isNew ? "paid: " : "had been paid before: ") + reference);
    } catch (QuorateException e) {
      throw new BankException(
          "%s. Repeat the payment with the reference %s: it is made only once"
              .formatted(e.getMessage(), reference));
    }
  }

  private void show(Account account) {
    var statement = bank.statement(account);
    for (var each : statement.entries()) {
      System.out.printf(
          "%12s  %-20s  %s%n", Money.format(each.cents()), each.partner(), each.payment());
    }
    System.out.printf("%12s  balance%n", Money.format(statement.balance()));
  }

  private void report() {
    long sum = 0;
    for (var each : bank.balances().entrySet()) {
      System.out.printf("%12s  %s%n", Money.format(each.getValue()), each.getKey());
      sum += each.getValue();
    }
    System.out.printf("%12s  sum%n", Money.format(sum));
  }

  private void feed(ReadVersion after) {
    var end = new CompletableFuture<QuorateException>();
    var printer =
        new Bank.Listener() {
          @Override
          public void onBatch(List<Bank.Booking> bookings, ReadVersion position) {
            for (var each : bookings) {
              System.out.printf(
                  "%12s  %-20s  %s%n",
                  Money.format(each.entry().cents()), each.account(), each.entry().payment());
            }
            System.out.println("position " + position);
          }

          @Override
          public void onEnd(QuorateException failure) {
            end.complete(failure);
          }
        };
    printer.onBatch(List.of(), after);
    try (var _ = bank.follow(after, printer)) {
      throw end.join();
    }
  }

  private static void demonstrate() throws InterruptedException {
    System.out.println("Starting three nodes in this process.");
    try (var cluster = EmbeddedCluster.builder().nodes(3).start();
        var quorate = cluster.connect()) {
      var main = new Main(quorate);
      main.show("branch", "berlin", "raft");
      main.show("branch", "lisbon", "paxos");
      main.show("branch", "oslo", "zab");
      main.show("open", "berlin/ada");
      main.show("open", "lisbon/rui");
      main.show("deposit", "berlin/ada", "100");
      main.show("pay", "berlin/ada", "lisbon/rui", "12.50", "invoice-7");
      main.show("pay", "berlin/ada", "lisbon/rui", "12.50", "invoice-7");
      main.show("show", "berlin/ada");
      main.show("pay", "berlin/ada", "lisbon/rui", "1000");
      main.show("report");
      main.payAtRandom(cluster);
    }
    System.out.println("\n" + USAGE);
  }

  private void show(String... command) {
    System.out.println("\n$ examples/run bank " + String.join(" ", command));
    try {
      run(command);
    } catch (BankException e) {
      System.out.println(e.getMessage());
    }
  }

  /// Lets eight clients make random payments as fast as they can. Meanwhile it moves a branch to a
  /// new shard, and stops one node.
  private void payAtRandom(EmbeddedCluster cluster) throws InterruptedException {
    var accounts = new ArrayList<Account>();
    for (int i = 0; i < 30; i++) {
      var branch = List.of("berlin", "lisbon", "oslo").get(i % 3);
      var account = new Account(branch, "customer " + i);
      bank.open(account);
      bank.pay(newReference(), Account.cash(branch), account, 100_00);
      accounts.add(account);
    }
    var payments = new AtomicInteger();
    long end = System.nanoTime() + Duration.ofSeconds(4).toNanos();
    var clients = new ArrayList<Thread>();
    for (int i = 0; i < 8; i++) {
      clients.add(
          Thread.ofVirtual()
              .start(() -> {
                while (System.nanoTime() < end) {
                  int from = ThreadLocalRandom.current().nextInt(accounts.size());
                  int to = (from + 1) % accounts.size();
                  bank.pay(newReference(), accounts.get(from), accounts.get(to), 1);
                  payments.incrementAndGet();
                }
              }));
    }
    Thread.sleep(1_000);
    bank.move("berlin", "north");
    cluster.stop(1);
    for (var each : clients) {
      each.join();
    }
    long sum = bank.balances().values().stream().mapToLong(Long::longValue).sum();
    System.out.printf(
        "%nEight clients made %s payments between 30 accounts, while berlin moved to a new%n"
            + "group, and a node stopped. "
            + "The sum of all balances is still %s.%n",
        payments, Money.format(sum));
  }
}
