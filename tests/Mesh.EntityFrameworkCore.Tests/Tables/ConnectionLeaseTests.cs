using Mesh.Keys;
using Microsoft.Extensions.Time.Testing;
using Npgsql;

namespace Mesh.EntityFrameworkCore.Tests.Tables;

/// <summary>The rules of the budget of connections, without a database.</summary>
public sealed class ConnectionLeaseTests
{
    private readonly FakeTimeProvider _clock = new();
    private readonly ConnectionBudget _budget;

    public ConnectionLeaseTests() => _budget = new(_ => 1) { Clock = _clock };

    [Fact]
    public async Task Open_SecondConnection_SharesThePlaceUntilBothAreClosed()
    {
        using var holder = new ConnectionLease(_budget, "job");
        using var waiter = new ConnectionLease(_budget, "job");
        await holder.OpenAsync("first", default);
        var waiting = waiter.OpenAsync("first", default);

        await holder.OpenAsync("second", default);

        holder.Close("first");
        _clock.Advance(ConnectionLease.IdleTime);
        Assert.Equal(1, _budget.Waiting);
        holder.Close("second");
        _clock.Advance(ConnectionLease.IdleTime);
        await waiting;
        Assert.Equal(1, _budget.Count.Running);
    }

    [Fact]
    public async Task Open_AfterOtherKeysHaveQueued_GoesFirstAndLeavesNoPlaceWhenCanceled()
    {
        using var cancellation = new CancellationTokenSource();
        var (holder, canceled, started) = (Create(), Create(), Create());
        await holder.OpenAsync("connection", default);
        Assert.False(_budget.TryAcquire("job", () => { }));
        var canceledWait = canceled.OpenAsync("connection", cancellation.Token).AsTask();
        var waiting = started.OpenAsync("connection", default);

        await cancellation.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => canceledWait);
        holder.Dispose();

        await waiting;
        Assert.Equal((1, 1), (_budget.Count.Running, _budget.Waiting));

        ConnectionLease Create() => new(_budget, "job");
    }

    [Fact]
    public async Task Open_MethodHasWaitedForHalfOfItsTime_ExceedsTheBudget()
    {
        _budget.AcquireNow("mail");
        var lease = new ConnectionLease(_budget, "mail");
        lease.OnMethodStarted(TimeSpan.FromSeconds(20));
        var waiting = lease.OpenAsync("connection", default);

        _clock.Advance(TimeSpan.FromSeconds(10));

        await waiting;
        Assert.Equal((2, 0), (_budget.Count.Running, _budget.Waiting));
        lease.Dispose();
        Assert.Equal(1, _budget.Count.Running);
    }

    [Fact]
    public async Task Open_BudgetIsAlreadyExceeded_FailsTransientlyAndLaterTurnsKeepTheirPlaces()
    {
        _budget.AcquireNow("mail");
        _budget.AcquireNow("mail");
        using var lease = new ConnectionLease(_budget, "mail");
        lease.OnMethodStarted(TimeSpan.FromSeconds(20));
        var waiting = lease.OpenAsync("connection", default).AsTask();

        _clock.Advance(TimeSpan.FromSeconds(10));

        Assert.True((await Assert.ThrowsAsync<NpgsqlException>(() => waiting)).IsTransient);
        Assert.Equal((2, 0), (_budget.Count.Running, _budget.Waiting));
        Assert.Equal((true, false), (_budget.KeepsPlaces("mail"), _budget.KeepsPlaces("other")));
    }

    [Fact]
    public async Task CancelWait_BeforeTheHolderIsAbandoned_OpensNoConnectionAndLeavesNoPlace()
    {
        using var holder = new ConnectionLease(_budget, "job");
        using var waiter = new ConnectionLease(_budget, "job");
        await holder.OpenAsync("connection", default);
        var waiting = waiter.OpenAsync("connection", default).AsTask();

        waiter.CancelWait();
        holder.Dispose();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting);
        Assert.Equal((0, 0), (_budget.Count.Running, _budget.Waiting));
    }

    [Fact]
    public void AddOtherPool_SmallPool_DoesNotShrinkTheBudget()
    {
        var budget = new ConnectionBudget(size => size ?? 0);
        budget.AddOtherPool(typeof(int), () => 40);
        budget.AddOtherPool(typeof(long), () => 5);
        Assert.Equal(40, budget.Count.Limit);

        budget.AddPool(typeof(string), () => 20);

        Assert.Equal(20, budget.Count.Limit);
    }

    [Theory]
    [InlineData(false, 0)]
    [InlineData(true, 1)]
    public void Turn_WithoutAConnection_KeepsItsPlaceOnlyUnderAConfiguredNumber(bool isConfigured, int places)
    {
        var budget = new ConnectionBudget(_ => 1) { Clock = _clock, CountsWholeTurns = isConfigured };
        budget.AcquireNow("mail");
        using var lease = new ConnectionLease(budget, "mail", hasPlace: true);

        lease.OnMethodStarted(TimeSpan.FromSeconds(20));
        _clock.Advance(ConnectionLease.IdleTime);

        Assert.Equal(places, budget.Count.Running);
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(9, 3)]
    [InlineData(null, 3)]
    public void UnobservedPool_ThreeHolders_KeepsAsManyPlacesAsConnectionsAreInUse(int? used, int places)
    {
        var pool = new UnobservedPool(() => used, _clock);
        for (var step = 0; step < 3; step++)
        {
            pool.EnterNow(new(_budget, "job"));
        }

        _clock.Advance(UnobservedPool.CheckInterval);
        _clock.Advance(ConnectionLease.IdleTime);

        Assert.Equal(places, _budget.Count.Running);
    }
}
