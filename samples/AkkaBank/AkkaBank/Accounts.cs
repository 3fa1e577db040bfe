using Mesh;

namespace AkkaBank;

public sealed record Deposit(string Account, long Amount);

public sealed record Withdraw(string Account, long Amount);

public sealed record GetBalance(string Account);

/// <summary>The reply to each message. It names the node that ran the call, so that you can watch an account move.</summary>
public sealed record Balance(long Amount, string Node);

/// <summary>The key of the route in the <c>ActorRegistry</c>. With Sharding, it would be the key of the shard region.</summary>
public sealed class Accounts;

public static class AccountRegistration
{
    /// <summary>Adds the service with its journal, and the route that turns each message into a call.</summary>
    public static MeshBuilder AddAccounts(this MeshBuilder mesh) => mesh
        .AddService<IAccount, AccountService>()
        .AddJournal<IAccount>(AccountActor.GetPersistenceId)
        .AddRoute<Accounts, IAccount>(route => route
            .On<Deposit>(m => m.Account).Call((account, m) => account.Deposit(m.Amount))
            .On<Withdraw>(m => m.Account).Call((account, m) => account.Withdraw(m.Amount))
            .On<GetBalance>(m => m.Account).Call((account, _) => account.GetBalance()));
}
