using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Mesh;

namespace StoredData.Bank;

/// <summary>An account; the key is its owner.</summary>
[MeshService("account")]
public interface IAccount
{
    [ReadOnly]
    ValueTask<Account> Show();

    ValueTask Deposit(long cents);

    /// <summary>Pays another account with a message. The stored reminders call this method.</summary>
    ValueTask Pay(string to, long cents);

    /// <summary>The stored messages call this method.</summary>
    ValueTask Receive(string from, long cents);
}

public sealed record Account
{
    public long Cents { get; init; }

    public ImmutableList<Entry> Entries { get; init; } = [];

    public Account With(Entry entry) => this with { Cents = Cents + entry.Cents, Entries = Entries.Add(entry) };
}

[JsonDerivedType(typeof(AtTheCounter), "counter")]
[JsonDerivedType(typeof(Payment), "payment")]
public abstract record Entry(long Cents);

public sealed record AtTheCounter(long Cents, string Text) : Entry(Cents);

public sealed record Payment(long Cents, string Other) : Entry(Cents);

public sealed class AccountService(MeshKey owner, IState<Account> state, IMessages messages) : IAccount
{
    public ValueTask<Account> Show() => new(state.Value);

    public ValueTask Deposit(long cents) => Book(new AtTheCounter(cents, "cash"));

    public ValueTask Pay(string to, long cents)
    {
        messages.To<IAccount>(to).Send(account => account.Receive(owner.Value, cents));
        return Book(new Payment(-cents, to));
    }

    public ValueTask Receive(string from, long cents) => Book(new Payment(cents, from));

    private ValueTask Book(Entry entry)
    {
        state.Value = state.Value.With(entry);
        return default;
    }
}
