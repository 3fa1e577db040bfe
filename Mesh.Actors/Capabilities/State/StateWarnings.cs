using System.Text.Json.Serialization.Metadata;
using Mesh.Membership;
using Mesh.Primitives;
using Mesh.Storage;
using Mesh.Telemetry;
using Mesh.TypedServices;

namespace Mesh.Capabilities;

/// <summary>Reports stored state that has members which no running version knows, or that approaches the size limit. Thread-safe.</summary>
/// <param name="node">The node's log, alarms and clock.</param>
/// <param name="view">Returns the members of the cluster.</param>
internal sealed class StateWarnings(NodeContext node, Func<MeshView> view)
{
    private const string AlarmKind = "state-members-unknown";
    private const int MaxNames = 20;

    /// <summary>
    /// The minimum time between two inspections. A removed member is in the stored state of every key, so a sample is enough.
    /// </summary>
    private static readonly TimeSpan InspectionInterval = TimeSpan.FromSeconds(1);

    /// <summary>How long a version still counts as running after its last node has left: that node may be restarting.</summary>
    private static readonly TimeSpan VersionGracePeriod = TimeSpan.FromMinutes(10);

    private static readonly int MaxBytes = new StoreOptions().MaxStateBytes;
    private static readonly TimeSpan AlarmLifetime = TimeSpan.FromDays(1);
    private static readonly TimeSpan SizeWarningInterval = TimeSpan.FromMinutes(10);

    private readonly Lock _lock = new(); // guards the dictionaries, which have one entry for each service
    private readonly Dictionary<string, Finding> _findings = [];
    private readonly Dictionary<string, TimeSpan> _otherVersionSeenAt = [];
    private readonly Dictionary<string, (TimeSpan At, int Bytes)> _sizeWarnings = [];

    private TimeSpan Now => node.RequestClock.Monotonic();

    /// <summary>Called when a key was loaded whose state has members that its type does not have.</summary>
    public void OnUnknownMembers(in DurableKey key, byte[] json, JsonTypeInfo type)
    {
        lock (_lock)
        {
            if (!_findings.TryGetValue(key.Service, out var finding))
            {
                _findings[key.Service] = finding = new Finding(type.Type);
            }
            else if (Now - finding.SeenAt < InspectionInterval)
            {
                return;
            }

            finding.SeenAt = Now;
            foreach (var name in UnknownMembers.FindNames(json, type))
            {
                if (finding.Names.Count < MaxNames && finding.Names.Add(name))
                {
                    (finding.Key, finding.IsReported) = (key.Key, false);
                }
            }

            Report(key.Service, finding);
        }
    }

    /// <summary>Logs a commit that was refused, or that uses more than half of the size limit.</summary>
    public void OnCommitted(KeyCommit commit, in CommitResult result)
    {
        var key = commit.Before.Key;
        if (result is { Outcome: CommitOutcome.Refused, MethodFailure: null })
        {
            node.ThrottledLog.Of(key.Service).StateRefused(key.Key, key.Service, result.Detail ?? "the store gave no reason.");
            return;
        }

        var bytes = commit.CountedBytes;
        if (bytes <= MaxBytes / 2 || result.Outcome != CommitOutcome.Committed)
        {
            return;
        }

        lock (_lock)
        {
            // State that grows quickly is reported again before the interval has passed.
            if (_sizeWarnings.TryGetValue(key.Service, out var last)
                && Now - last.At < SizeWarningInterval
                && bytes < last.Bytes + (MaxBytes / 8))
            {
                return;
            }

            _sizeWarnings[key.Service] = (Now, bytes);
        }

        node.Log.StateLarge(key.Key, key.Service, bytes, MaxBytes);
    }

    /// <summary>Reports members whose version has left the cluster, and ends old alarms. Called periodically.</summary>
    public void Review()
    {
        lock (_lock)
        {
            foreach (var service in view().Self?.Services ?? [])
            {
                RecordOtherVersions(service);
            }

            foreach (var (service, finding) in _findings.ToArray())
            {
                Report(service, finding);
                if (finding.IsReported && Now - finding.SeenAt >= AlarmLifetime)
                {
                    _findings.Remove(service);
                    node.Alarms.Clear(AlarmKind, service);
                }
            }
        }
    }

    private void Report(string service, Finding finding)
    {
        RecordOtherVersions(service);
        if (_otherVersionSeenAt.TryGetValue(service, out var seenAt) && Now - seenAt < VersionGracePeriod)
        {
            finding.IsReported = false;
            node.Alarms.Clear(AlarmKind, service);
            return;
        }

        if (finding.IsReported || finding.Names.Count == 0)
        {
            return;
        }

        finding.IsReported = true;
        var text = $"State of '{service}', for example that of key '{finding.Key}', has members that no running version of "
            + $"{TypeNames.Of(finding.Type)} reads: {string.Join(", ", finding.Names)}. The stored values are kept. If a member was "
            + "renamed, restore its stored name with [JsonPropertyName]. If it was removed on purpose, declare it with [JsonIgnore].";
        node.Alarms.Raise(AlarmKind, service, text);
        node.Log.StateMembersUnknown(text);
    }

    private void RecordOtherVersions(string service)
    {
        if (!view().Services.TryGetValue(service, out var offered))
        {
            return;
        }

        var versions = offered.Members
            .Select(member => StateVersion.Parse(member.StateVersionOf(service) ?? "")?.Members)
            .OfType<uint>()
            .Distinct();
        if (versions.Count() > 1)
        {
            _otherVersionSeenAt[service] = Now;
        }
    }

    /// <summary>The unknown members of one service's state.</summary>
    private sealed class Finding(Type type)
    {
        public Type Type => type;

        public SortedSet<string> Names { get; } = new(StringComparer.Ordinal);

        /// <summary>The key in which the latest of the names was found.</summary>
        public string Key { get; set; } = "";

        public TimeSpan SeenAt { get; set; }

        public bool IsReported { get; set; }
    }
}
