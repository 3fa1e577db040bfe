using System.Collections.Immutable;

namespace Mesh.Faults.Services;

/// <summary>The contract of an account of a bank. Amounts are in cents.</summary>
[MeshService("account")]
[AllowHttpQueries]
internal interface IAccount
{
    /// <summary>Puts money into an account that nobody has used.</summary>
    /// <param name="cents">How much.</param>
    /// <param name="remindEvery">The seconds between reminders, which count themselves; 0 for none.</param>
    ValueTask Open(long cents, double remindEvery);

    /// <summary>Makes the account record each further change of its balance in a collection. Releases up to 1.2.2 lack this method.</summary>
    [MeshMethod("start-ledger")]
    ValueTask StartLedger();

    /// <summary>Returns the balance together with the sum of the ledger.</summary>
    [ReadOnly]
    ValueTask<LedgerReport> Audit();

    /// <summary>Sends money to another account, and returns the number of this transfer among those to that account.</summary>
    ValueTask<long> Transfer(string to, long cents);

    /// <summary>Sends money to an account that takes some seconds to accept it. Returns what <see cref="Transfer"/> does.</summary>
    [MeshMethod("transfer-slowly")]
    ValueTask<long> TransferSlowly(string to, long cents, double seconds);

    /// <summary>Receives the money of a transfer.</summary>
    ValueTask Deposit(string from, long number, long cents);

    /// <summary>Receives the money of a slow transfer.</summary>
    [MeshMethod("deposit-slowly")]
    ValueTask DepositSlowly(string from, long number, long cents, double seconds);

    /// <summary>Counts a reminder, sends <see cref="Account.ReminderCents"/> to the account itself, and sets the next reminder.</summary>
    ValueTask Remind(long number, DateTimeOffset due);

    /// <summary>Returns what the account has.</summary>
    [ReadOnly]
    ValueTask<AccountReport> Show();
}

/// <summary>An account. Nothing in it grows with the number of transfers, but it shows which of them are missing or took place twice.</summary>
internal sealed record Account
{
    /// <summary>The code with which an account refuses a transfer for want of funds.</summary>
    internal const string InsufficientFunds = "insufficient-funds";

    /// <summary>What an account sends to itself with each reminder. No caller pays so little.</summary>
    internal const long ReminderCents = 1;

    [Indexed]
    public long Cents { get; init; }

    /// <summary>The number of the last entry of the ledger; 0 if the account keeps no ledger.</summary>
    public long LedgerEntries { get; init; }

    /// <summary>How many transfers it has sent, by receiver.</summary>
    public ImmutableDictionary<string, long> Sent { get; init; } = ImmutableDictionary<string, long>.Empty;

    /// <summary>The number of the last transfer that it has received, by sender.</summary>
    public ImmutableDictionary<string, long> Received { get; init; } = ImmutableDictionary<string, long>.Empty;

    /// <summary>How many of its reminders have sent a message that has not come yet. They never rest, so that one may always be on its way.</summary>
    /// <param name="key">The account's key.</param>
    public long OnTheWay(string key) => Sent.GetValueOrDefault(key) - Received.GetValueOrDefault(key);

    /// <summary>How many transfers did not follow the last one of their sender.</summary>
    public int ReceivedOutOfTurn { get; init; }

    public double RemindEvery { get; init; }

    /// <summary>The number of the last reminder.</summary>
    public long Reminders { get; init; }

    /// <summary>How many reminders did not follow the last one.</summary>
    public int RemindersOutOfTurn { get; init; }

    /// <summary>How late the latest reminder came.</summary>
    public TimeSpan LatestReminder { get; init; }
}

/// <summary>An account, and when its next reminder is due; null if there is none.</summary>
internal sealed record AccountReport(Account Account, DateTimeOffset? Reminder);

/// <summary>A balance, and what the entries of its ledger add up to.</summary>
internal sealed record LedgerReport(long Cents, long LedgerCents);

internal sealed class AccountService(
    MeshKey key, IState<Account> state, IMessages messages, IReminders<IAccount> reminders, IStateMap<long, long> ledger, TimeProvider clock)
    : IAccount
{
    public ValueTask Open(long cents, double remindEvery)
    {
        state.Value = new() { Cents = cents, RemindEvery = remindEvery };
        SetReminder(1);
        return default;
    }

    public ValueTask StartLedger()
    {
        state.Value = state.Value with { LedgerEntries = 1 };
        ledger.Set(1, state.Value.Cents);
        return default;
    }

    public async ValueTask<LedgerReport> Audit() => new(state.Value.Cents, await ledger.Values().SumAsync());

    public ValueTask<long> Transfer(string to, long cents)
    {
        var (from, number) = Debit(to, cents);
        messages.To<IAccount>(to).Send(receiver => receiver.Deposit(from, number, cents));
        return new(number);
    }

    public ValueTask<long> TransferSlowly(string to, long cents, double seconds)
    {
        var (from, number) = Debit(to, cents);
        messages.To<IAccount>(to).Send(receiver => receiver.DepositSlowly(from, number, cents, seconds));
        return new(number);
    }

    public ValueTask Deposit(string from, long number, long cents)
    {
        var account = state.Value;
        state.Value = account with
        {
            Cents = account.Cents + cents,
            Received = account.Received.SetItem(from, number),
            ReceivedOutOfTurn = account.ReceivedOutOfTurn + (number == account.Received.GetValueOrDefault(from) + 1 ? 0 : 1),
        };
        Record(cents);
        return default;
    }

    public async ValueTask DepositSlowly(string from, long number, long cents, double seconds)
    {
        await Task.Delay(TimeSpan.FromSeconds(seconds), clock);
        await Deposit(from, number, cents);
    }

    public ValueTask Remind(long number, DateTimeOffset due)
    {
        var (account, from) = (state.Value, key.Value);
        var late = clock.GetUtcNow() - due;
        messages.To<IAccount>(from).Send(self => self.Deposit(from, number, Account.ReminderCents));
        state.Value = account with
        {
            Cents = account.Cents - Account.ReminderCents,
            Sent = account.Sent.SetItem(from, number),
            Reminders = number,
            RemindersOutOfTurn = account.RemindersOutOfTurn + (number == account.Reminders + 1 ? 0 : 1),
            LatestReminder = late > account.LatestReminder ? late : account.LatestReminder,
        };
        Record(-Account.ReminderCents);
        SetReminder(number + 1);
        return default;
    }

    public ValueTask<AccountReport> Show() =>
        new(new AccountReport(state.Value, reminders.All.Values.Select(due => (DateTimeOffset?)due).SingleOrDefault()));

    /// <summary>Takes money for a transfer, and returns who sends it under which number.</summary>
    private (string From, long Number) Debit(string to, long cents)
    {
        var account = state.Value;
        if (account.Cents < cents)
        {
            throw MeshException.Refused(Account.InsufficientFunds, $"{key} has {account.Cents} cents; {cents} are wanted.");
        }

        var (from, number) = (key.Value, account.Sent.GetValueOrDefault(to) + 1);
        state.Value = account with { Cents = account.Cents - cents, Sent = account.Sent.SetItem(to, number) };
        Record(-cents);
        return (from, number);
    }

    private void Record(long cents)
    {
        if (state.Value.LedgerEntries > 0)
        {
            state.Value = state.Value with { LedgerEntries = state.Value.LedgerEntries + 1 };
            ledger.Set(state.Value.LedgerEntries, cents);
        }
    }

    private void SetReminder(long number)
    {
        if (state.Value.RemindEvery > 0)
        {
            var due = clock.GetUtcNow().AddSeconds(state.Value.RemindEvery);
            reminders.Set("count", due, account => account.Remind(number, due));
        }
    }
}
