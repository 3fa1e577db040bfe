namespace Mesh.Keys;

/// <summary>
/// The place with which a mailbox turn starts. It has a time limit, so that hung methods cannot use up the <see cref="ConnectionBudget"/>.
/// </summary>
internal sealed class BudgetPlace : IDisposable
{
    private readonly ITimer _timer;

    public BudgetPlace(ConnectionBudget budget, string service, TimeProvider clock, TimeSpan timeLimit)
    {
        Lease = new(budget, service, hasPlace: true);
        _timer = clock.CreateTimer(static lease => ((ConnectionLease)lease!).Dispose(), Lease, timeLimit, Timeout.InfiniteTimeSpan);
    }

    public ConnectionLease Lease { get; }

    public void Dispose()
    {
        _timer.Dispose();
        Lease.Dispose();
    }
}
