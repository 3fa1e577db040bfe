using Mesh.Faults.Records;

namespace Mesh.Faults.Scenarios;

/// <summary>Finds a time at which no replica is ready.</summary>
/// <param name="cluster">The replicas.</param>
/// <param name="excusesFirstCrashes">Whether a replica counts as ready while it returns from a culprit's first run.</param>
internal sealed class ReadinessWatch(Cluster cluster, bool excusesFirstCrashes)
{
    /// <summary>A replica can still answer for this long after a culprit has begun.</summary>
    private static readonly TimeSpan TimeToCrash = TimeSpan.FromSeconds(2);

    private readonly Dictionary<string, DateTimeOffset> _lastReady = [];
    private bool _wasViolated;

    /// <summary>The first outage; null if there was none.</summary>
    internal string? Violation { get; private set; }

    internal int FewestReady { get; private set; } = cluster.Nodes.Length;

    /// <summary>Asks each replica whether it is ready.</summary>
    /// <param name="readCulpritRuns">Called after the answers, so that the runs include the cause of each crash that was seen.</param>
    internal async Task SampleAsync(Func<IEnumerable<BacklogRun>> readCulpritRuns)
    {
        var askedAt = TimeProvider.System.GetUtcNow();
        var answers = await Task.WhenAll(cluster.Nodes.Select(async node => (node.Name, IsReady: await node.IsReadyAsync())));
        FewestReady = Math.Min(FewestReady, answers.Count(answer => answer.IsReady));
        foreach (var (name, _) in answers.Where(answer => answer.IsReady))
        {
            _lastReady[name] = askedAt;
        }

        var excused = readCulpritRuns()
            .GroupBy(run => run.Number, (_, runs) => runs.MinBy(run => run.Time)!)
            .Where(first => excusesFirstCrashes && _lastReady.GetValueOrDefault(first.Node) < first.Time + TimeToCrash)
            .Select(first => first.Node);
        var missing = answers.Where(answer => !answer.IsReady).Select(answer => answer.Name).Except(excused).ToList();

        // A busy replica can miss one answer. A restart lasts for many samples.
        var isViolated = missing.Count == answers.Length;
        if (isViolated && _wasViolated)
        {
            Violation ??= $"{string.Join(" and ", missing)} were not ready at {askedAt:HH:mm:ss.f}";
        }

        _wasViolated = isViolated;
    }
}
