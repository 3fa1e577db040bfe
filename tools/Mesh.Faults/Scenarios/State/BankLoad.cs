using System.Collections.Immutable;
using System.Globalization;
using Mesh.Faults.Bank;
using Mesh.Faults.Databases;
using Mesh.Faults.Records;
using Mesh.Faults.Services;
using Mesh.Faults.Traffic;

namespace Mesh.Faults.Scenarios;

/// <summary>
/// Callers who pay each other and look at accounts while something happens. Afterwards it compares what they were told with what accounts have.
/// </summary>
/// <param name="context">The run.</param>
/// <param name="gateways">The gateways of the nodes, or one load balancer.</param>
/// <param name="ask">Asks the database with the accounts.</param>
internal sealed class BankLoad(ScenarioContext context, IEnumerable<Uri> gateways, AskDatabase ask)
{
    /// <summary>The promises that each safeguard of stored state keeps.</summary>
    internal const string Once = "each acknowledged transfer takes effect once, others at most once";
    internal const string InOrder = "each message arrives once, and in order for each pair of accounts";
    internal const string Shown = "no reply is stale";

    private const int Payers = 40;
    private const int Readers = 10;
    private const int Auditors = 4;
    private const int SettlesWithin = 60;
    private const string Waiting = "select count(*) from mesh_message where service = 'account'";

    private static readonly TimeSpan BusyPause = TimeSpan.FromMilliseconds(20);

    internal BankLoad(ScenarioContext context, Cluster cluster, AskDatabase ask)
        : this(context, cluster.Nodes.Select(node => node.Address.Gateway), ask)
    {
    }

    /// <summary>How long each caller waits between its requests.</summary>
    internal TimeSpan Pause { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>How many further callers use one account, almost without a pause.</summary>
    internal int BusyPayers { get; init; }

    /// <summary>How many accounts have reminders.</summary>
    internal int RemindingAccounts { get; init; } = BankBook.Accounts;

    /// <inheritdoc cref="RepeatingCaller.IsBehindLoadBalancer"/>
    internal bool IsBehindLoadBalancer { get; init; }

    /// <summary>The seconds between the reminders of an account; 0 for none.</summary>
    internal double RemindEvery { get; init; }

    /// <summary>Whether a gateway that is ready always has a result, or a refusal of the service.</summary>
    internal bool IsAlwaysAnswered { get; init; } = true;

    /// <summary>Whether accounts keep a ledger in a collection, and are queried at the end. No node may run release 1.2.2 or earlier.</summary>
    internal bool KeepsLedgers { get; init; } = true;

    /// <summary>Runs the load until something has happened, and checks the bank.</summary>
    internal async Task RunAsync(Func<BankBook, Task> disturb)
    {
        using var caller = new RepeatingCaller(gateways) { IsBehindLoadBalancer = IsBehindLoadBalancer };
        var book = new BankBook(caller);
        await book.OpenAsync(RemindEvery, RemindingAccounts);
        var ledgers = new LedgerAuditor(caller);
        await (KeepsLedgers ? ledgers.StartAsync() : Task.CompletedTask);
        var auditors = context.DisposeAtEnd(new ClosedLoop(KeepsLedgers ? Auditors : 0, Pause, ledgers.AuditAnyAsync));

        var watch = context.DisposeAtEnd(new MoneyWatch(ask));
        var payers = context.DisposeAtEnd(new ClosedLoop(Payers, Pause, book.PayAsync));
        var readers = context.DisposeAtEnd(new ClosedLoop(Readers, Pause, book.ReadAsync));
        var busyPayers = context.DisposeAtEnd(new ClosedLoop(BusyPayers, BusyPause, book.PayFromBusyAccountAsync));
        var (began, before) = (Monotonic.Now, book.Requests);
        payers.Start(context.Seed);
        readers.Start(context.Seed);
        auditors.Start(context.Seed);
        busyPayers.Start(context.Seed);
        await disturb(book);
        await (BusyPayers > 0 ? PromiseSharedCommitsAsync() : Task.CompletedTask);
        await Task.WhenAll(payers.EndAsync(), busyPayers.EndAsync(), readers.EndAsync(), auditors.EndAsync());
        var perSecond = (book.Requests - before) / Monotonic.Duration(Monotonic.Now - began).TotalSeconds;

        var settled = await Mailboxes.SettleAsync(context, ask, Waiting, SettlesWithin);
        var accounts = await book.ShowAllAsync();
        await watch.EndAsync();
        PromiseMoney(watch, accounts.Sum(one => one.Value.Account.Cents + (one.Value.Account.OnTheWay(one.Key) * Account.ReminderCents)));
        var violations = BankAudit.Violations(book.Payments, accounts).ToImmutableArray();
        context.PromiseUnbroken(Once, violations, BankAudit.Transfers);
        context.PromiseUnbroken(InOrder, violations, BankAudit.Messages);
        context.PromiseUnbroken("each reminder runs once", violations, BankAudit.Reminders);
        context.Promise(Shown, book.Old.Count == 0, book.Old.Count == 0 ? "yes" : Some(book.Old));
        await (KeepsLedgers ? PromiseLedgersAsync(ledgers, accounts) : Task.CompletedTask);
        PromiseAnswers(caller, book);
        context.Promise("no message waits at the end", SettlesWithin, settled);
        await Mailboxes.PromiseNoneParkedAsync(context, ask);

        context.ReportFigure("transfers", string.Create(CultureInfo.InvariantCulture,
            $"{book.Payments.Count(payment => payment.Number > 0)}, and {book.Payments.Count(payment => payment.Number == 0)} refused; {perSecond:0} requests/s"));
        context.ReportFigure("longest wait of a caller", book.LongestWait);
        context.ReportFigure("reminders", string.Create(CultureInfo.InvariantCulture,
            $"{accounts.Values.Sum(one => one.Account.Reminders)}, the latest {accounts.Values.Max(one => one.Account.LatestReminder).TotalSeconds:0.0} s late"));
    }

    /// <summary>
    /// Each commit raises the version of the key's row by one, so the account has shared commits if it has sent more transfers.
    /// </summary>
    private async Task PromiseSharedCommitsAsync()
    {
        const string Row = "from mesh_state where service = 'account' and key = 'account-0'";
        var transfers = await ask($"select sum(value::bigint)::bigint from json_each_text((select state->'sent' {Row}))");
        var commits = await ask($"select version {Row}");
        context.Promise(
            "the busy account has fewer commits than transfers", commits < transfers, $"{transfers} transfers, {commits} commits");
    }

    private async Task PromiseLedgersAsync(LedgerAuditor ledgers, IReadOnlyDictionary<string, AccountReport> accounts)
    {
        var (differences, compared) = await ledgers.CompareAllAsync(accounts);
        context.Promise(
            "each balance equals the sum of its ledger, for every reader",
            ledgers.Differences.Count == 0,
            ledgers.Differences.Count == 0 ? $"{ledgers.Audits} reads" : Some(ledgers.Differences));
        context.Promise(
            "a query agrees with the accounts", differences.Count == 0 && compared > 0, differences.Count == 0 ? $"{compared} compared" : Some(differences));
    }

    private void PromiseMoney(MoneyWatch watch, long atTheEnd)
    {
        long[] wrong = [.. watch.Sums.Append(atTheEnd).Where(sum => sum != BankBook.Total).Distinct()];
        context.Promise(
            "the sum of all money never changes",
            wrong.Length == 0 && watch.Sums.Count > 0,
            wrong.Length == 0 ? $"{BankBook.Total} cents, counted {watch.Sums.Count} times" : $"{BankBook.Total} cents became {string.Join(", ", wrong.Take(5))}");
    }

    private void PromiseAnswers(RepeatingCaller caller, BankBook book)
    {
        var unwanted = caller.Unwanted.Select(kind => $"{kind.Value} {kind.Key}").Concat(book.Refusals.Select(code => $"refused {code}")).ToArray();
        if (caller.FirstUnwanted is { } first)
        {
            context.ReportFigure("the first response other than a result", first);
        }

        var sentAgain = $"{caller.Lost.Values.Sum()} were sent again because their gateway was gone";
        if (IsAlwaysAnswered)
        {
            context.Promise(
                "callers get only Replied, or Refused for insufficient funds",
                unwanted.Length == 0 && book.Payments.All(payment => payment.Number is not null),
                unwanted.Length == 0 ? $"yes; {sentAgain}" : Some(unwanted));
        }
        else
        {
            context.ReportFigure(
                "responses other than a result", unwanted.Length == 0 ? $"none; {sentAgain}" : string.Join(", ", unwanted));
        }
    }

    private static string Some(IReadOnlyCollection<string> faults) =>
        $"{faults.Count}: {string.Join("; ", faults.Take(3))}{(faults.Count > 3 ? "; …" : "")}";
}
