using Mesh.Storage;
using Mesh.Telemetry;

namespace Mesh.Keys;

/// <summary>
/// Raises an alarm for each service with a reminder that keeps failing on this node. By default, such a reminder is retried forever and
/// never parked. Thread-safe.
/// </summary>
internal sealed class FailingReminders(NodeContext node)
{
    public const string AlarmKind = "reminders-failing";

    /// <summary>The number of failures in a row that raises the alarm: about nine minutes with the default delays.</summary>
    public const int MinFailures = 10;

    /// <summary>The number of keys that are tracked for each service. Another key is added when it fails again and there is room.</summary>
    private const int MaxKeys = 100;

    /// <summary>If this node has not seen a retry this long after it should have ended, the key is on another node.</summary>
    private static readonly TimeSpan RetryGrace = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();
    private readonly Dictionary<string, SortedDictionary<string, Failure>> _services = []; // by service, then by key
    private volatile bool _hasFailures;

    /// <summary>Records the committed reminders of a key.</summary>
    /// <param name="key">The key.</param>
    /// <param name="reminders">All of its reminders.</param>
    /// <param name="timeout">How long an attempt may take.</param>
    public void Update(in DurableKey key, ReminderSet reminders, TimeSpan timeout)
    {
        var (name, failing) = reminders.All.FirstOrDefault(entry => entry.Value.Tries - entry.Value.UnknownEnds >= MinFailures);
        if (failing is null && !_hasFailures)
        {
            return;
        }

        lock (_lock)
        {
            if (!_services.TryGetValue(key.Service, out var keys))
            {
                _services[key.Service] = keys = new(StringComparer.Ordinal);
            }

            if (failing is null)
            {
                keys.Remove(key.Key);
            }
            else if (keys.Count < MaxKeys || keys.ContainsKey(key.Key))
            {
                keys[key.Key] = new(name, failing.NextAttemptAt + timeout + RetryGrace);
            }

            Publish(key.Service, keys);
        }
    }

    /// <summary>Forgets the keys of a service that have moved to another node; called periodically.</summary>
    public void RemoveStale(string service)
    {
        if (!_hasFailures)
        {
            return;
        }

        lock (_lock)
        {
            if (_services.TryGetValue(service, out var keys))
            {
                var now = node.RequestClock.GetUtcNow();
                foreach (var (key, _) in keys.Where(entry => entry.Value.StaleAt < now).ToArray())
                {
                    keys.Remove(key);
                }

                Publish(service, keys);
            }
        }
    }

    /// <summary>Forgets all keys, and clears their alarms.</summary>
    public void Clear()
    {
        lock (_lock)
        {
            Array.ForEach([.. _services.Keys], service => Publish(service, []));
        }
    }

    private void Publish(string service, SortedDictionary<string, Failure> keys)
    {
        if (keys.Count == 0)
        {
            _services.Remove(service);
            node.Alarms.Clear(AlarmKind, service);
        }
        else
        {
            var (key, failure) = keys.First();
            var isNew = node.Alarms.Raise(
                AlarmKind,
                service,
                $"Reminders of {service} keep failing on {node.Name}, such as '{failure.Reminder}' of key '{key}'. They are still retried. "
                + $"\"pbm background errors {service} retrying\" shows the causes: fix the method, or cancel the reminder.");
            if (isNew)
            {
                node.ThrottledLog.Of(service).ReminderKeepsFailing(service, key, failure.Reminder, MinFailures);
            }
        }

        _hasFailures = _services.Count > 0;
    }

    private sealed record Failure(string Reminder, DateTimeOffset StaleAt);
}
