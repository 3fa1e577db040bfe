using Mesh;

namespace StoredData.Harbor;

/// <summary>Does all work of the harbor. While the fixtures are written, the last word of a name decides how its work ends.</summary>
public sealed class Crew(Journal journal)
{
#pragma warning disable MESH211 // a voyage is blocked until its code is corrected, and the site stands in for that deployment
    /// <summary>The run of <c>store.sh</c> that has started this process; null in the checks.</summary>
    public static string? Site { get; } = Environment.GetEnvironmentVariable("HarborSite");
#pragma warning restore MESH211

    public Task WorkAsync(string name, CancellationToken cancellationToken)
    {
        journal.Write("work", name);
        return (Site, name.Split('-')[^1]) switch
        {
            (null, _) => Task.CompletedTask,
            (_, "running") or ("future", "crashed") => Task.Delay(Timeout.Infinite, cancellationToken),
            (_, "failed" or "crashed") => throw new IOException("The rope has snapped."),
            (_, "retrying") => throw MeshException.RetryLater(TimeSpan.FromDays(1), "The tide is out."),
            (_, "refused") => throw MeshException.Forbidden("The gate is closed."),
            _ => Task.CompletedTask,
        };
    }
}

internal sealed class ShiftedClock(TimeSpan shift) : TimeProvider
{
    public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + shift;
}
