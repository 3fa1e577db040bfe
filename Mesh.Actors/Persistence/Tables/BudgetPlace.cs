namespace Mesh.Persistence;

/// <summary>A place in the <see cref="ConnectionBudget"/>. It has a time limit, so that hung methods cannot use up the budget.</summary>
internal sealed class BudgetPlace : IDisposable
{
    private readonly string _service;
    private readonly ITimer _timer;
    private ConnectionBudget? _budget; // null after the release

    public BudgetPlace(ConnectionBudget budget, string service, TimeProvider clock, TimeSpan timeLimit)
    {
        (_budget, _service) = (budget, service);
        _timer = clock.CreateTimer(static place => ((BudgetPlace)place!).Release(), this, timeLimit, Timeout.InfiniteTimeSpan);
    }

    public void Dispose()
    {
        _timer.Dispose();
        Release();
    }

    private void Release() => Interlocked.Exchange(ref _budget, null)?.Release(_service);
}
