using System.Reflection;
using Mesh.Storage;
using Mesh.Workflows;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.TestKit;

/// <summary>Moves the test's clock from one due time to the next, and waits for the work at each stop.</summary>
internal sealed class ClockDriver(MeshTestCluster cluster, TimeProvider clock, ClusterWaits waits, TimeSpan timeout)
{
    /// <summary>A run through many stops can take this many timeouts. Beyond that, the run is probably endless.</summary>
    public const int TimeoutsPerRun = 10;

    /// <summary>The precision of due times in a store.</summary>
    private static readonly TimeSpan Precision = TimeSpan.FromMilliseconds(1);

    /// <summary>Whether the kit, and not the test, is moving a clock on this thread.</summary>
    [field: ThreadStatic]
    public static bool IsMoving { get; private set; }

    /// <summary>Calls the method by its name, so that the test kit does not depend on the package of <c>FakeTimeProvider</c>.</summary>
    public static void Move(TimeProvider clock, TimeSpan time)
    {
        var advance = clock.GetType().GetMethod("Advance", [typeof(TimeSpan)])
            ?? throw new InvalidOperationException(
                "Cannot advance time, because the cluster's clock cannot be moved. Start the cluster with a FakeTimeProvider.");
        IsMoving = true;
        try
        {
            advance.Invoke(clock, BindingFlags.DoNotWrapExceptions, binder: null, [time], culture: null);
        }
        finally
        {
            IsMoving = false;
        }
    }

    /// <summary>Returns a stop within the lease of a running step, so that the step's node can renew the lease.</summary>
    public static DateTimeOffset ChooseStopWithin(DateTimeOffset now, DateTimeOffset leaseEnd) =>
        leaseEnd - now > TimeSpan.FromSeconds(2) ? now + ((leaseEnd - now) / 2) : leaseEnd;

    public async Task AdvanceAsync(TimeSpan time)
    {
        var began = TimeProvider.System.GetTimestamp();
        await waits.SettleAsync(awaitsBlockedKeys: false).ConfigureAwait(false);
        var end = clock.GetUtcNow() + time;
        var (begun, begunAt) = (waits.Methods.Begun, end - time);
        for (var now = end - time; now < end; now = clock.GetUtcNow())
        {
            if (TimeProvider.System.GetElapsedTime(began) > TimeoutsPerRun * timeout)
            {
                throw waits.CreateTimeout(
                    $"AdvanceAsync({time}) has {end - now} left after {TimeoutsPerRun} times the time limit, because work is due too often. "
                    + "Advance by less, or jump with clock.Advance, which runs recurring work only once.");
            }

            var stored = await FindStoredDueAsync(now).ConfigureAwait(false);
            (begun, begunAt) = (waits.Methods.Begun, waits.Methods.Begun == begun ? begunAt : now);

            // Mesh finds expired deadlines and timeouts by periodic checks, so they have no due time at which the clock could stop.
            var check = waits.Methods.All.Count == 0 ? end : now.AddSeconds(Math.Max(1, Math.Floor((now - begunAt).TotalSeconds / 10)));
            DateTimeOffset?[] stops = [end, check, stored, waits.Clocks.Timers.FindNextDue(now), new ClusterPauses(cluster).FindNextEnd(now)];
            Move(clock, stops.Min()!.Value - now);
            await waits.SettleAsync(renewsGrace: false, awaitsBlockedKeys: false).ConfigureAwait(false);
        }
    }

    /// <summary>Returns the next stop for a reminder, a retry or a workflow; null if there is none.</summary>
    private async Task<DateTimeOffset?> FindStoredDueAsync(DateTimeOffset now)
    {
        var nodes = cluster.Nodes;
        if (nodes.Select(node => node.Store).FirstOrDefault(store => store is not null) is not { } store)
        {
            return null;
        }

        var stops = new List<DateTimeOffset?>();
        var hasSteps = nodes.Any(node => node.Services.GetService<IWorkflowOperations>() is { ActiveSteps: > 0 });
        foreach (var service in nodes.SelectMany(node => node.StoredServices).Distinct())
        {
            // A store rounds due times down, so work can seem due up to a millisecond early.
            var from = DateTimeOffset.FromUnixTimeMilliseconds(now.ToUnixTimeMilliseconds());
            if (await FindNextDueAsync(store, service, from).ConfigureAwait(false) is { } due)
            {
                var stop = due > now ? due : from + Precision;
                stops.Add(hasSteps ? ChooseStopWithin(now, stop) : stop);
            }
        }

        return stops.Min();
    }

    private async Task<DateTimeOffset?> FindNextDueAsync(StateStore store, string service, DateTimeOffset from)
    {
        using var limit = new CancellationTokenSource(timeout);
        try
        {
            return await store.FindNextDueAsync(service, from, limit.Token).ConfigureAwait(false);
        }
        catch (StoreUnavailableException exception)
        {
            throw waits.CreateTimeout($"AdvanceAsync cannot read the next due time: {exception.Message} During an outage, use clock.Advance.");
        }
    }
}
