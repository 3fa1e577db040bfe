using Mesh.Telemetry;

namespace Mesh.Upstreams;

/// <summary>
/// Logs when instances become suspect and healthy again: rate-limited for each instance, and as a count when there are very many
/// at once. Not thread-safe.
/// </summary>
internal sealed class InstanceSuspicionLogger(ILogger log, ThrottledLog paced)
{
    private const int MaxLines = 10; // per call

    private readonly HashSet<InstanceCandidate> _reported = []; // those logged as suspect

    public void Report(UpstreamTable table)
    {
        var suspects = table.ByName.Values
            .SelectMany(routes => routes.All.Candidates)
            .Where(candidate => candidate is { IsSuspect: true, IsUntried: false } && !_reported.Contains(candidate));
        InstanceCandidate[] lost = [.. suspects.Where(candidate => IsDue(UpstreamLog.Suspect, candidate))];
        InstanceCandidate[] found = [.. _reported.Where(candidate => !candidate.IsSuspect && IsDue(UpstreamLog.Well, candidate))];
        _reported.UnionWith(lost);
        _reported.ExceptWith(found);
        foreach (var one in lost.Take(MaxLines))
        {
            var (instance, probe) = (one.Instance, one.LastFound ?? "none");
            paced.Of(SubjectOf(one)).InstanceSuspect(one.Name, instance.Service, instance.Address, one.Suspicion.Cause, probe);
        }

        foreach (var one in found.Take(MaxLines))
        {
            paced.Of(SubjectOf(one)).InstanceWell(one.Name, one.Instance.Service, one.Instance.Address);
        }

        if (lost.Length > MaxLines)
        {
            log.MoreInstancesSuspect(lost.Length - MaxLines);
        }

        if (found.Length > MaxLines)
        {
            log.MoreInstancesWell(found.Length - MaxLines);
        }
    }

    private bool IsDue(int eventId, InstanceCandidate candidate) => paced.IsDue(eventId, SubjectOf(candidate));

    private static string SubjectOf(InstanceCandidate candidate) => $"{candidate.Instance.Service}/{candidate.Name}";
}
