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
    public const string Scheduled = "scheduled/";

    public static string GetLimitQueue(string limit) => $"{AnyLimit}{limit}/";

    public static string Create(string queue, DateTimeOffset since) =>
        string.Create(CultureInfo.InvariantCulture, $"{queue}{since.UtcTicks:x16}");

    /// <summary>Returns null if the instance has ended, or has work in progress and no step in a queue.</summary>
    public static string? Find(Instance instance)
    {
        if (!instance.IsActive)
        {
            return null;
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

        return instance.Open.TrueForAll(static open => open.IsIdle) ? Scheduled : null;
    }

    /// <summary>Returns since when the instance has waited for a worker; null if it does not wait for a worker.</summary>
    public static DateTimeOffset? FindQueuedAt(Instance instance) => instance.Open.Min(static open => open.QueuedAt);

    /// <summary>Returns the oldest step that waits for a limit.</summary>
    public static OpenOperation? FindLimitWaiter(Instance instance) => instance.Open.Find(static open => open.WaitsForLimit);
}
