using System.Collections.Immutable;
using System.Text;
using Mesh.Keys;
using Mesh.TypedServices;

namespace Mesh.Tests.Simulation.Bank;

/// <summary>The state of an account, with the numbers of the requests that have changed it.</summary>
public sealed record Account
{
    /// <summary>What each account has at first.</summary>
    public const int FirstCents = 100;

    [Indexed]
    public int Cents { get; init; } = FirstCents;

    /// <summary>How often it was changed.</summary>
    public int Changes { get; init; }

    public ImmutableList<int> Sent { get; init; } = [];

    public ImmutableList<int> Received { get; init; } = [];

    public ImmutableList<int> Reminded { get; init; } = [];

    /// <summary>The reminders that have charged this account.</summary>
    public ImmutableList<int> Charged { get; init; } = [];
}

[MeshService("account")]
public interface IAccount
{
    /// <summary>Sends money to another account. Returns how often this one was changed.</summary>
    ValueTask<int> Transfer(int number, string receiver, int cents);

    ValueTask Deposit(int number, int cents);

    /// <summary>Sets a reminder. Returns how often this account was changed.</summary>
    ValueTask<int> Remind(int number, int milliseconds);

    /// <summary>Counts a reminder. Every other one charges <see cref="BankRun.Card"/>, which is a call that it awaits.</summary>
    ValueTask Ring(int number);

    ValueTask Charge(int number);

    /// <summary>Returns the numbers of the transfers that this account has sent. Not read-only, so it sees the working copy.</summary>
    ValueTask<ImmutableList<int>> Look();

    [ReadOnly]
    ValueTask<int> Changes();

    /// <summary>Returns the balance in the state, and the balance that the ledger gives.</summary>
    [ReadOnly]
    ValueTask<int[]> Balances();

    /// <summary>Returns the numbers of the transfers that this account has sent, or got.</summary>
    [ReadOnly]
    ValueTask<ImmutableList<int>> Transfers(bool received);
}

/// <summary>A live object that counts the changes of its account, so that it must always agree with the state.</summary>
internal sealed class ChangeCounter(int changes)
{
    public int Changes { get; set; } = changes;
}

internal sealed class AccountService(
    IState<Account> state, IMessages messages, IReminders<IAccount> reminders, IMesh mesh, ILocal<ChangeCounter> counter,
    IStateMap<int, int> ledger) : IAccount
{
    /// <summary>Null where methods take no time, and make no calls.</summary>
    [ThreadStatic]
    private static Surroundings? _surroundings;

    /// <summary>Gives surroundings to the accounts that this thread runs.</summary>
    public static void Enter(Surroundings surroundings) => _surroundings = surroundings;

    public async ValueTask<int> Transfer(int number, string receiver, int cents)
    {
        var account = state.Value;
        if (account.Cents < cents)
        {
            throw MeshException.Refused("insufficient-funds", $"{account.Cents} cents are left; {cents} are wanted.");
        }

        if (number % 4 == 0)
        {
            await _surroundings!.WorkAsync(TimeSpan.FromMilliseconds(number));
        }

        messages.To<IAccount>(receiver).Send(other => other.Deposit(number, cents));
        return await Change(account with { Cents = account.Cents - cents, Sent = account.Sent.Add(number) });
    }

    public async ValueTask Deposit(int number, int cents)
    {
        if (_surroundings is { HasSlowMessages: true } && number % 3 == 1)
        {
            await _surroundings.WorkAsync(TimeSpan.FromMilliseconds(20 * (number % 100))); // the database may fail over meanwhile
        }

        if (number % 5 == 0 && await Balances() is [var stated, var summed] && stated != summed)
        {
            _surroundings?.Violations.Add($"a message saw a balance of {stated} and a ledger of {summed}");
        }

        await Change(state.Value with { Cents = state.Value.Cents + cents, Received = state.Value.Received.Add(number) });
    }

    public ValueTask<int> Remind(int number, int milliseconds)
    {
        reminders.Set($"{number}", TimeSpan.FromMilliseconds(milliseconds), account => account.Ring(number));
        return Change(state.Value);
    }

    public async ValueTask Ring(int number)
    {
        if (number % 2 == 0)
        {
            var charge = TypedCall.ToPayload("charge", Encoding.UTF8.GetBytes($$"""{"number":{{number}}}"""));
            await _surroundings!.CallAsync(((RequestMesh)mesh).Request!, BankRun.Card, charge);
        }

        await Change(state.Value with { Reminded = state.Value.Reminded.Add(number) });
    }

    public async ValueTask Charge(int number) => await Change(state.Value with { Charged = state.Value.Charged.Add(number) });

    public ValueTask<ImmutableList<int>> Look() => new(state.Value.Sent);

    public ValueTask<int> Changes() => new(state.Value.Changes);

    public async ValueTask<int[]> Balances() => [state.Value.Cents, Account.FirstCents + await ledger.Values().SumAsync()];

    public ValueTask<ImmutableList<int>> Transfers(bool received) => new(received ? state.Value.Received : state.Value.Sent);

    private ValueTask<int> Change(Account changed)
    {
        var live = counter.GetOrCreate(() => new(changed.Changes));
        if (live.Changes != changed.Changes)
        {
            _surroundings?.Violations.Add($"a live object with {live.Changes} changes was used with state that has {changed.Changes}");
        }

        live.Changes++;
        if (changed.Cents != state.Value.Cents)
        {
            ledger.Set(changed.Changes, changed.Cents - state.Value.Cents);
        }

        state.Value = changed with { Changes = changed.Changes + 1 };
        return new(state.Value.Changes);
    }
}
