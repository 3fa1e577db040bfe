using Akka.Actor;
using Akka.Persistence;

namespace Mesh.Coexistence.Tests.Recipes;

// The types of docs/getting-started/coming-from-akka.md.
public sealed record Deposit(string Account, long Cents);

public sealed record GetBalance(string Account);

public sealed record Balance(long Cents);

public sealed record Deposited(long Cents);

/// <summary>The entity as it was under Sharding.</summary>
public sealed class AccountActor : ReceivePersistentActor
{
    private long _cents;

    public AccountActor(string account)
    {
        PersistenceId = $"account-{account}";
        Recover<Deposited>(deposited => _cents += deposited.Cents);
        Command<Deposit>(deposit => Persist(new Deposited(deposit.Cents), deposited => Sender.Tell(new Balance(_cents += deposited.Cents))));
        Command<GetBalance>(_ => Sender.Tell(new Balance(_cents)));
    }

    public override string PersistenceId { get; }
}

[MeshService("account")]
public interface IAccount
{
    ValueTask<Balance> Deposit(long cents);

    [ReadOnly]
    ValueTask<Balance> GetBalance();
}

public sealed record AccountState
{
    public long Cents { get; init; }
}

public sealed class AccountService(IState<AccountState> state, MeshKey key, IAkkaJournal journal, AccountRecovery recovery) : IAccount
{
    public async ValueTask<Balance> Deposit(long cents)
    {
        var account = await LoadAsync();
        state.Value = account with { Cents = account.Cents + cents };
        journal.Append(new Deposited(cents));
        return new(state.Value.Cents);
    }

    public async ValueTask<Balance> GetBalance() => new((await LoadAsync()).Cents);

    private async ValueTask<AccountState> LoadAsync() => await journal.IsAheadAsync() ? await recovery.ReadAsync(key.Value) : state.Value;
}

public sealed class AccountRecovery(ActorSystem system)
{
    public async Task<AccountState> ReadAsync(string account)
    {
        var actor = system.ActorOf(Props.Create(() => new AccountActor(account)));
        try
        {
            var balance = await actor.Ask<Balance>(new GetBalance(account), TimeSpan.FromSeconds(15));
            return new() { Cents = balance.Cents };
        }
        finally
        {
            system.Stop(actor);
        }
    }
}
