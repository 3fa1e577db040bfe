using System.Text.Json;
using Mesh.Storage;
using Mesh.Storage.Memory;
using Mesh.TypedServices;

namespace Mesh.Tests.Simulation.Bank;

/// <summary>What must be true of a bank, whatever has failed.</summary>
/// <param name="tables">What its database has.</param>
/// <param name="keys">The accounts.</param>
internal sealed class BankAudit(MemoryTables tables, IReadOnlyCollection<string> keys)
{
    private readonly Account _card = AccountOf(tables, BankRun.Card);
    private readonly Dictionary<string, Account> _accounts = keys.ToDictionary(key => key, key => AccountOf(tables, key));

    /// <summary>Whether nothing is left to do: no message waits, and no reminder.</summary>
    public bool IsSettled => !tables.AllMail.Any() && tables.AllRows.All(row => row.Value.Stored.Reminders is null);

    /// <summary>Returns what is wrong with the sum of all money: on accounts, and on its way. It never changes.</summary>
    public string? SumFault()
    {
        var (owned, underWay) = (_accounts.Values.Sum(account => account.Cents), tables.AllMail.Sum(one => CentsOf(one.Message)));
        var wanted = keys.Count * Account.FirstCents;
        return owned + underWay == wanted
            ? null
            : $"the accounts have {owned} cents, and {underWay} are on their way: that is not {wanted}";
    }

    /// <summary>Describes each account whose balance differs from the sum of its ledger.</summary>
    public IEnumerable<string> FindLedgerErrors() =>
        from account in _accounts
        let entries = tables.Collections.GetEntries(new("account", account.Key), "default")
        let sum = Account.FirstCents + entries.Sum(entry => JsonSerializer.Deserialize<int>(entry.Value))
        where sum != account.Value.Cents
        select $"{account.Key} has a balance of {account.Value.Cents}, but its stored ledger gives {sum}";

    /// <summary>Returns what is wrong in the end, when nothing is left to do.</summary>
    /// <param name="requests">All requests.</param>
    /// <param name="isOrdered">Whether messages arrive in their order. Others overtake those that were parked.</param>
    public IEnumerable<string> Faults(IReadOnlyList<BankRequest> requests, bool isOrdered)
    {
        foreach (var request in requests.Where(request => request.Kind is BankRequestKind.Transfer or BankRequestKind.Remind))
        {
            if (FaultOf(request) is { } fault)
            {
                yield return $"{fault}: {request.Timeline()}";
            }
        }

        foreach (var look in requests.Where(request => request is { Kind: BankRequestKind.Look, MayBeForgotten: false }))
        {
            if (!_accounts[look.Key].Sent.Take(look.Seen.Length).SequenceEqual(look.Seen))
            {
                yield return $"a caller saw transfers that were not committed: {look.Timeline()}";
            }
        }

        foreach (var (from, to) in keys.SelectMany(from => keys.Select(to => (from, to))))
        {
            var received = _accounts[to].Received.Where(number => requests[number].Key == from).ToArray();
            var sent = _accounts[from].Sent.Where(received.Contains).ToArray();
            if (isOrdered && !sent.SequenceEqual(received))
            {
                yield return $"{from} has sent {string.Join(" ", sent)} to {to}, which has got {string.Join(" ", received)}";
            }
        }
    }

    private static Account AccountOf(MemoryTables tables, string key) => tables.Read(new DurableKey("account", key))?.Stored.State is { } json
        ? JsonSerializer.Deserialize<Account>(json, ContractJson.Options)!
        : new();

    private static int CentsOf(StoredMessage message)
    {
        using var body = JsonDocument.Parse(message.Body);
        return body.RootElement.TryGetProperty("cents", out var cents) ? cents.GetInt32() : 0; // a parked reminder has none
    }

    private string? FaultOf(BankRequest request)
    {
        var account = _accounts[request.Key];
        var done = (request.Kind == BankRequestKind.Transfer ? account.Sent : account.Reminded).Count(number => number == request.Number);
        var least = request.MayBeForgotten || request.AcknowledgedAt is null ? 0 : 1;
        if (done > 1 || done < least || (request.IsRefused && done > 0 && !request.MayBeForgotten))
        {
            return $"it was {(request.IsRefused ? "refused" : request.AcknowledgedAt is null ? "not acknowledged" : "acknowledged")}, and took effect {done} times";
        }

        if (request.Kind == BankRequestKind.Remind)
        {
            return FaultOfCharge(request, done);
        }

        var arrived = _accounts[request.To!].Received.Count(number => number == request.Number);
        return arrived == done ? null : $"its money left {done} times, and arrived {arrived} times";
    }

    /// <summary>
    /// A reminder calls the card before it takes effect itself. A database that forgets may keep one without the other, or forget the reminder while it
    /// runs: then whoever asks for it again has two.
    /// </summary>
    private string? FaultOfCharge(BankRequest request, int done)
    {
        var charged = _card.Charged.Count(number => number == request.Number);
        var wanted = request.Number % 2 == 0 ? done : 0;
        return charged == wanted || (charged <= 2 && request.MayBeForgotten) ? null : $"it came {done} times, and charged the card {charged} times";
    }
}
