using System.Collections.Concurrent;
using Mesh.Faults.Services;
using Mesh.Faults.Traffic;

namespace Mesh.Faults.Bank;

/// <summary>Compares the balances of accounts with their ledgers and with queries. Thread-safe.</summary>
internal sealed class LedgerAuditor(RepeatingCaller caller)
{
    private readonly ConcurrentQueue<string> _differences = [];
    private int _audits;

    /// <summary>How many readers have compared a balance with its ledger.</summary>
    internal int Audits => _audits;

    /// <summary>What readers have seen that differs.</summary>
    internal IReadOnlyCollection<string> Differences => _differences;

    /// <summary>Makes all accounts keep a ledger.</summary>
    internal Task StartAsync() => BankBook.ForEachAsync(
        BankBook.AllKeys, key => caller.CallAsync(new("account", key, "start-ledger", new { }) { Id = $"ledger-{key}", Turn = key.Length }));

    /// <summary>Audits any account.</summary>
    internal Task AuditAnyAsync(Random random, string id) => AuditAsync(BankBook.AllKeys[random.Next(BankBook.Accounts)], random.Next());

    /// <summary>
    /// Audits all accounts, and returns those about which a query says something else than the account itself. Reminders still move
    /// money, so an account is compared only if it has not changed in between.
    /// </summary>
    /// <param name="accounts">The accounts' own answers.</param>
    /// <returns>The differences, and the number of accounts that were compared.</returns>
    internal async Task<(IReadOnlyCollection<string> Differences, int Compared)> CompareAllAsync(IReadOnlyDictionary<string, AccountReport> accounts)
    {
        var found = await QueryAllAsync().ConfigureAwait(false);
        var differences = new List<string>();
        if (!found.Select(item => item.Key).Order().SequenceEqual(accounts.Keys.Order()))
        {
            differences.Add($"the query found {found.Count} of {accounts.Count} accounts");
        }

        var unchanged = found.Where(item => accounts.GetValueOrDefault(item.Key)?.Account.LedgerEntries == item.State.LedgerEntries).ToArray();
        differences.AddRange(unchanged.Where(item => item.State.Cents != accounts[item.Key].Account.Cents).Select(item => $"{item.Key} has {item.State.Cents} in the query"));
        var byBalance = await QueryAsync(new { where = HasMoney, orderBy = "cents", limit = 1_000 }).ConfigureAwait(false);
        differences.AddRange(FindDisorder(byBalance));
        await BankBook.ForEachAsync(BankBook.AllKeys, key => AuditAsync(key, key.Length)).ConfigureAwait(false);
        return (differences, unchanged.Length);
    }

    /// <summary>A page that is ordered by an index shows a stale index value as a state that is out of order.</summary>
    internal static IEnumerable<string> FindDisorder(QueryPage page) => page.Items.Zip(page.Items.Skip(1))
        .Where(pair => pair.First.State.Cents > pair.Second.State.Cents)
        .Select(pair => $"the index has {pair.First.Key} ({pair.First.State.Cents}) before {pair.Second.Key} ({pair.Second.State.Cents})");

    /// <summary>Reminders can overdraw an account by a few cents.</summary>
    private static object[] HasMoney => [new { member = "cents", op = "ge", value = -1_000_000 }];

    private async Task AuditAsync(string key, int turn)
    {
        var report = (await caller.CallAsync(new("account", key, "audit", new { }) { Turn = turn }).ConfigureAwait(false)).Read<LedgerReport>();
        Interlocked.Increment(ref _audits);
        if (report.Cents != report.LedgerCents)
        {
            _differences.Enqueue($"{key} has {report.Cents} cents, and its ledger gives {report.LedgerCents}");
        }
    }

    private async Task<List<QueryItem>> QueryAllAsync()
    {
        var (items, token) = (new List<QueryItem>(), (string?)null);
        do
        {
            var page = await QueryAsync(new { where = HasMoney, orderBy = "$key", limit = 300, continuationToken = token }).ConfigureAwait(false);
            items.AddRange(page.Items);
            token = page.ContinuationToken;
        }
        while (token is not null);

        return items;
    }

    private async Task<QueryPage> QueryAsync(object query) => (await caller.CallAsync(Call.Query("account", query)).ConfigureAwait(false)).Read<QueryPage>();
}

/// <summary>A page of accounts, as the gateway returns it.</summary>
internal sealed record QueryPage(IReadOnlyList<QueryItem> Items, string? ContinuationToken);

internal sealed record QueryItem(string Key, Account State);
