using System.Globalization;

namespace Mesh.Workflows;

/// <summary>
/// Computes an instance's value in the index of waiting instances: a prefix for its queue, and the time since which it has waited.
/// A stored format. Pure.
/// </summary>
internal static class WaitPlace
{
    public const string Index = "$wait";

    public const string Worker = "worker/";
    public const string Blocked = "blocked/";
    public const string AnyLimit = "limit/";

    /// <summary>The prefix of all instances without work in progress. Release 1.6 gives each of them exactly this value.</summary>
    public const string Scheduled = "scheduled/";

    public const string Retrying = $"{Scheduled}retry/";
    public const string Sleeping = $"{Scheduled}sleep/";

    /// <summary>The instances with a call or a child in progress, and no running step. Release 1.6 gives them no value.</summary>
    public const string Calling = "call/";

    /// <summary>The index of phases cannot tell these instances from other terminated ones. Release 1.6 gives them no value.</summary>
    public const string TimedOut = "timed-out/";

    /// <summary>The instances that have timed out, and for which <see cref="Instance.IsKept"/> is true.</summary>
    public const string KeptTimedOut = "timed-out/kept";

    /// <summary>The other instances for which <see cref="Instance.IsKept"/> is true.</summary>
    public const string KeptFailed = "failed/";

    public static string GetLimitQueue(string limit) => $"{AnyLimit}{limit}/";

    public static string Create(string queue, DateTimeOffset since) =>
        string.Create(CultureInfo.InvariantCulture, $"{queue}{since.UtcTicks:x16}");

    /// <summary>Returns null if the instance has ended without a timeout and is not kept, or has a running step and no step in a queue.</summary>
    public static string? Find(Instance instance)
    {
        if (instance.IsKept)
        {
            return instance.HasTimedOut ? KeptTimedOut : KeptFailed;
        }

        if (!instance.IsActive)
        {
            return instance.HasTimedOut ? TimedOut : null;
        }

        if (FindQueuedAt(instance) is { } queuedAt)
        {
            return Create(Worker, queuedAt);
        }

        if (instance.Phase == WorkflowPhase.Blocked)
        {
            return Blocked;
        }

        if (FindLimitWaiter(instance) is { } step)
        {
            return Create(GetLimitQueue(step.Slot!.Limit), step.StartedAt);
        }

        if (!instance.Open.TrueForAll(static open => open.IsIdle))
        {
            return instance.Open.Exists(static open => open is { Kind: WorkflowOperationKind.Step, IsIdle: false }) ? null : Calling;
        }

        if (instance.Open.Exists(static open => open.WaitsForRetry))
        {
            return Retrying;
        }

        var onlySleeps = instance.Open.TrueForAll(static open => open is { Kind: WorkflowOperationKind.Sleep, WaitsForEnd: false });
        return onlySleeps && !instance.Open.IsEmpty ? Sleeping : Scheduled;
    }

    /// <summary>Returns since when the instance has waited for a worker; null if it does not wait for a worker.</summary>
    public static DateTimeOffset? FindQueuedAt(Instance instance) => instance.Open.Min(static open => open.QueuedAt);

    /// <summary>Returns the oldest step that waits for a limit.</summary>
    public static OpenOperation? FindLimitWaiter(Instance instance) => instance.Open.Find(static open => open.WaitsForLimit);
}
