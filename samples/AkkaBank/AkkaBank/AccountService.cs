using Akka.Actor;
using Mesh;

namespace AkkaBank;

[MeshService("account")]
public interface IAccount
{
    ValueTask<Balance> Deposit(long amount);

    ValueTask<Balance> Withdraw(long amount);

    [ReadOnly]
    ValueTask<Balance> GetBalance();
}

public sealed record Account
{
    public long Amount { get; init; }
}

/// <summary>The entity. Mesh runs the changes of one account one at a time, and stores each change with its event before it replies.</summary>
public sealed class AccountService(IState<Account> state, IAkkaJournal journal, MeshKey key, AccountRecovery recovery, IMeshState node) : IAccount
{
    public async ValueTask<Balance> Deposit(long amount) => Book(await LoadAsync(), amount);

    public async ValueTask<Balance> Withdraw(long amount)
    {
        var account = await LoadAsync();
        if (amount < 1 || amount > account.Amount)
        {
            throw MeshException.Refused("bad-amount", $"Cannot withdraw {amount}. The balance is {account.Amount}.");
        }

        return Book(account, -amount);
    }

    public async ValueTask<Balance> GetBalance() => new((await LoadAsync()).Amount, node.NodeName);

    private async ValueTask<Account> LoadAsync() => await journal.IsAheadAsync() ? await recovery.ReadAsync(key.Value) : state.Value;

    private Balance Book(Account account, long change)
    {
        state.Value = new() { Amount = checked(account.Amount + change) };
        journal.Append(new Booked(change));
        return new(state.Value.Amount, node.NodeName);
    }
}

/// <summary>Lets the old actor recover an account whose latest events it has written.</summary>
public sealed class AccountRecovery(ActorSystem system)
{
    public async Task<Account> ReadAsync(string account)
    {
        var actor = system.ActorOf(Props.Create(() => new AccountActor(account)));
        try
        {
            return new() { Amount = (await actor.Ask<Balance>(new GetBalance(account), Teller.Timeout)).Amount };
        }
        finally
        {
            system.Stop(actor);
        }
    }
}
