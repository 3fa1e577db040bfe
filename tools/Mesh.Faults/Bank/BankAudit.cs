using Mesh.Faults.Checking;
using Mesh.Faults.Services;

namespace Mesh.Faults.Bank;

/// <summary>Compares what callers were told with what the accounts have when no message is left. Pure.</summary>
internal static class BankAudit
{
    /// <summary>Each transfer that was acknowledged took effect exactly once, each other one at most once, and none that was refused.</summary>
    internal const string Transfers = "transfers";

    /// <summary>Each message took effect once, and those from one account to another in their order.</summary>
    internal const string Messages = "messages";

    /// <summary>Each reminder took effect once, and the next one is set.</summary>
    internal const string Reminders = "reminders";

    /// <summary>Returns what is wrong.</summary>
    /// <param name="payments">All transfers.</param>
    /// <param name="accounts">All accounts by key.</param>
    internal static IEnumerable<Violation> Violations(IEnumerable<Payment> payments, IReadOnlyDictionary<string, AccountReport> accounts)
    {
        var told = payments.ToLookup(payment => (payment.From, payment.To), payment => payment.Number);
        var senders = accounts.SelectMany(one => one.Value.Account.Sent.Keys, (one, to) => (From: one.Key, To: to));
        var receivers = accounts.SelectMany(one => one.Value.Account.Received.Keys, (one, from) => (From: from, To: one.Key));
        foreach (var (from, to) in senders.Concat(receivers).Concat(told.Select(pair => pair.Key)).Distinct())
        {
            var sent = accounts[from].Account.Sent.GetValueOrDefault(to);
            var received = accounts[to].Account.Received.GetValueOrDefault(from);
            var isByReminder = from == to; // it has no caller
            if (!isByReminder && FaultOf([.. told[(from, to)]], sent) is { } fault)
            {
                yield return new(Transfers, $"{from} to {to}: {fault}");
            }

            if (received != sent && !(isByReminder && accounts[from].Account.OnTheWay(from) == 1))
            {
                yield return new(Messages, $"{from} to {to}: {sent} were sent, and the last that came is {received}");
            }
        }

        foreach (var (key, (account, reminder)) in accounts)
        {
            if (account.ReceivedOutOfTurn > 0)
            {
                yield return new(Messages, $"{account.ReceivedOutOfTurn} came to {key} out of turn");
            }

            if (account.RemindersOutOfTurn > 0 || reminder is null == account.RemindEvery > 0)
            {
                yield return new(Reminders, $"{key}: {account.RemindersOutOfTurn} of {account.Reminders} came out of turn, and {(reminder is null ? "none" : "one")} is set");
            }
        }
    }

    /// <summary>Judges the transfers of one pair.</summary>
    /// <param name="told">What their callers were told.</param>
    /// <param name="sent">How many the account has sent.</param>
    private static string? FaultOf(long?[] told, long sent)
    {
        var numbers = told.Where(number => number > 0).Select(number => number!.Value).ToArray();
        var unknown = told.Count(number => number is null);
        return numbers.Length != numbers.Distinct().Count() ? "two callers were told the same number"
            : numbers.Any(number => number > sent) ? $"a caller was told number {numbers.Max()}, and {sent} were sent"
            : sent > numbers.Length + unknown ? $"{sent} were sent, {numbers.Length} acknowledged, and of {unknown} nobody knows"
            : null;
    }
}
