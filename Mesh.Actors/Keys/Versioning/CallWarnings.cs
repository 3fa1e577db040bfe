using Mesh.Primitives;
using Mesh.Telemetry;
using Mesh.TypedServices;

namespace Mesh.Keys;

/// <summary>Reports calls that do not fit the code of this node. Thread-safe.</summary>
/// <param name="node">The node's log, alarms and clock.</param>
internal sealed class CallWarnings(NodeContext node)
{
    private const string AlarmKind = "calls-incompatible";

    /// <summary>How long calls wait before the alarm is raised. Brief waits are normal in a rolling upgrade that adds a method.</summary>
    private static readonly TimeSpan AlarmDelay = TimeSpan.FromMinutes(5);

    /// <summary>How long the alarm outlasts the last wait. It exceeds the longest pause between two attempts of a reminder.</summary>
    private static readonly TimeSpan AlarmLifetime = TimeSpan.FromHours(2);

    private readonly Lock _lock = new();
    private readonly Dictionary<string, (TimeSpan First, TimeSpan Last)> _waitsByService = [];

    /// <summary>Records that a message, reminder or event waits for another version. The code that retries the call logs it.</summary>
    public void OnCallWaits(string service, string detail)
    {
        lock (_lock)
        {
            var now = node.RequestClock.Monotonic();
            var first = _waitsByService.TryGetValue(service, out var waits) ? waits.First : now;
            _waitsByService[service] = (first, now);
            if (now - first >= AlarmDelay)
            {
                node.Alarms.Raise(AlarmKind, service, $"Messages, reminders or events of {service} are waiting for a version of the "
                    + $"service that can run them: {detail}");
            }
        }
    }

    /// <summary>Logs that a call runs, although it has both missing and unknown members.</summary>
    public void OnArgumentsReplaced(string service, string? key, ContractMethod method, MemberComparison comparison) =>
        node.ThrottledLog.Of($"{service} {method.Name}").ArgumentsReplaced(method.Name, service, key ?? "", comparison.ToString());

    /// <summary>Logs that a call runs without a member of one of its arguments.</summary>
    public void OnMemberIgnored(string service, string? key, ContractMethod method, string member) =>
        node.ThrottledLog.Of($"{service} {method.Name} member").MemberIgnored(method.Name, service, key ?? "", member);

    public void OnRestartRequired(Type changedType) => node.ThrottledLog.Of("hot reload").RestartRequired(TypeNames.Of(changedType));

    /// <summary>Ends the alarms of services whose calls have stopped waiting. Called periodically.</summary>
    public void Review()
    {
        lock (_lock)
        {
            var now = node.RequestClock.Monotonic();
            foreach (var (service, _) in _waitsByService.Where(waits => now - waits.Value.Last >= AlarmLifetime).ToArray())
            {
                _waitsByService.Remove(service);
                node.Alarms.Clear(AlarmKind, service);
            }
        }
    }
}
