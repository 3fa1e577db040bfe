using Akka.Actor;
using Akka.Persistence;

namespace AkkaBank;

/// <summary>The event of an account, which both the actor and the service write.</summary>
public sealed record Booked(long Change);

/// <summary>The entity as it ran under Cluster Sharding. It recovers old accounts for the service, and is the way back.</summary>
public sealed class AccountActor : ReceivePersistentActor
{
    private long _amount;

    public AccountActor(string account)
    {
        PersistenceId = GetPersistenceId(account);
        Recover<Booked>(booked => _amount += booked.Change);
        Command<Deposit>(deposit => Book(deposit.Amount));
        Command<Withdraw>(withdraw => withdraw.Amount >= 1 && withdraw.Amount <= _amount, withdraw => Book(-withdraw.Amount));
        Command<Withdraw>(withdraw => Sender.Tell(new Status.Failure(new InvalidOperationException($"Cannot withdraw {withdraw.Amount}."))));
        Command<GetBalance>(_ => Reply());
    }

    public override string PersistenceId { get; }

    public static string GetPersistenceId(string account) => $"account-{account}";

    private void Book(long change) => Persist(new Booked(change), booked =>
    {
        _amount += booked.Change;
        Reply();
    });

    private void Reply() => Sender.Tell(new Balance(_amount, Context.System.Name));
}
