using Akka.Actor;
using Akka.Pattern;
using Akka.Persistence;

namespace AkkaBank;

public sealed record CashTaken(long Amount);

public sealed record GetCash;

public sealed record Cash(string Branch, long Total);

/// <summary>An ordinary persistent actor, which adds up the cash that the teller of one branch has taken.</summary>
public sealed class CashBook : ReceivePersistentActor
{
    private long _total;

    public CashBook(string branch)
    {
        PersistenceId = $"cash-book-{branch}";
        Recover<CashTaken>(Apply);
        Command<CashTaken>(taken => Persist(taken, Apply));
        Command<GetCash>(_ => Sender.Tell(new Cash(branch, _total)));
    }

    public override string PersistenceId { get; }

    /// <summary>A persistent actor stops when its journal fails, so a supervisor starts it again.</summary>
    public static Props CreateProps(string branch) => BackoffSupervisor.Props(Backoff.OnStop(
        Props.Create(() => new CashBook(branch)), branch, TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(10), randomFactor: 0.2, maxNrOfRetries: -1));

    private void Apply(CashTaken taken) => _total += taken.Amount;
}
