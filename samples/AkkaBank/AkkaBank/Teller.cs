using Akka.Actor;
using Akka.Hosting;
using Mesh;

namespace AkkaBank;

/// <summary>Pays cash into accounts. The reply has the balance after each deposit.</summary>
public sealed record PayIn(IReadOnlyList<Deposit> Deposits);

/// <summary>An ordinary actor. To the teller, the route is an <see cref="IActorRef"/> like any other.</summary>
public sealed class Teller : ReceiveActor
{
    /// <summary>Longer than a failover, during which the route holds the messages.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);

    public Teller(IRequiredActor<Accounts> accounts, IRequiredActor<CashBook> cashBook)
    {
        Receive<PayIn>(
            payIn => payIn.Deposits.Any(deposit => string.IsNullOrEmpty(deposit.Account) || deposit.Amount is < 1 or > 1_000_000),
            _ => Sender.Tell(new Status.Failure(
                MeshException.Refused("bad-deposit", "A deposit needs an account, and an amount of 1 to 1,000,000."))));

        Receive<PayIn>(payIn =>
        {
            cashBook.ActorRef.Tell(new CashTaken(payIn.Deposits.Sum(deposit => deposit.Amount)));

            // The teller sends all deposits without waiting. The route keeps their order for each account.
            Task.WhenAll(payIn.Deposits.Select(deposit => accounts.ActorRef.Ask<Balance>(deposit, Timeout))).PipeTo(Sender);
        });
    }
}
