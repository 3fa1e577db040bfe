using Mesh.Primitives;
using Mesh.Telemetry;

namespace Mesh.Workflows;

/// <summary>Tracks the blocked instances of one workflow on this node, and raises an alarm for those that stay blocked. Thread-safe.</summary>
internal sealed class BlockedInstances : IDisposable
{
    public const string AlarmKind = "workflow-blocked";

    private const int MaxTracked = 10_000;

    private static readonly TimeSpan AlarmAfter = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(30);

    /// <summary>If a blocked instance has not tried again here for this time, its key has moved.</summary>
    private static readonly TimeSpan ForgetAfter = 2.5 * WorkflowLimits.MaxBlockedRetry;

    private readonly Dictionary<string, (TimeSpan SeenAt, DateTimeOffset Since)> _instances = []; // also the lock
    private readonly string _service;
    private readonly NodeContext _node;
    private readonly ITimer _timer;

    public BlockedInstances(string service, NodeContext node)
    {
        (_service, _node) = (service, node);
        _timer = node.RequestClock.CreateTimer(_ => Check(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>The number of blocked instances, up to 10,000.</summary>
    public int Count
    {
        get
        {
            lock (_instances)
            {
                return _instances.Count;
            }
        }
    }

    public void Add(string key, DateTimeOffset since)
    {
        bool isFirst;
        lock (_instances)
        {
            isFirst = _instances.Count == 0;
            if (_instances.Count < MaxTracked || _instances.ContainsKey(key))
            {
                _instances[key] = (_node.RequestClock.Monotonic(), since);
            }
        }

        if (isFirst)
        {
            Check();
        }
    }

    public void Remove(string key)
    {
        bool wasLast;
        lock (_instances)
        {
            wasLast = _instances.Remove(key) && _instances.Count == 0;
        }

        if (wasLast)
        {
            Check();
        }
    }

    public bool Contains(string key)
    {
        lock (_instances)
        {
            return _instances.ContainsKey(key);
        }
    }

    public void RemoveWhere(Func<string, bool> condition)
    {
        string[] keys;
        lock (_instances)
        {
            keys = [.. _instances.Keys.Where(condition)];
        }

        Array.ForEach(keys, Remove);
    }

    public void Dispose() => _timer.Dispose();

    private void Check()
    {
        var (now, date) = (_node.RequestClock.Monotonic(), _node.RequestClock.GetUtcNow());
        bool hasInstances;
        lock (_instances)
        {
            foreach (var key in _instances.Where(entry => now - entry.Value.SeenAt > ForgetAfter).Select(entry => entry.Key).ToArray())
            {
                _instances.Remove(key);
            }

            hasInstances = _instances.Count > 0;
            if (_instances.Values.Any(entry => date - entry.Since >= AlarmAfter))
            {
                _node.Alarms.Raise(
                    AlarmKind,
                    _service,
                    $"Instances of the workflow '{_service}' have been blocked for more than {AlarmAfter.TotalMinutes} minutes. To see why, run "
                    + $"\"pbm workflows list {_service} --phase blocked\".");
            }
            else
            {
                _node.Alarms.Clear(AlarmKind, _service);
            }
        }

        if (hasInstances)
        {
            _timer.Change(CheckInterval, Timeout.InfiniteTimeSpan);
        }
    }
}
