using System.Collections.Immutable;

namespace Mesh.Telemetry;

/// <summary>The alarms of components that detect a problem while they work, instead of being polled for it. Thread-safe.</summary>
/// <remarks>There is one alarm for each kind and subject. Use a service or a node as the subject, never a key, so that the number is bounded.</remarks>
/// <param name="node">The name of this node.</param>
internal sealed class RaisedAlarms(string node)
{
    private readonly Lock _lock = new();
    private ImmutableArray<Alarm> _all = [];
    private Action<ImmutableArray<Alarm>>? _observer;

    /// <summary>The current alarms, in the order in which they were raised.</summary>
    public ImmutableArray<Alarm> All
    {
        get
        {
            lock (_lock)
            {
                return _all;
            }
        }
    }

    /// <summary>Raises an alarm, or replaces the text of the alarm with the same kind and subject.</summary>
    /// <remarks>The alarm names this node, unless <paramref name="cause"/> is the name of another node.</remarks>
    /// <returns>Whether the alarm is new.</returns>
    public bool Raise(string kind, string subject, string text, string? cause = null)
    {
        lock (_lock)
        {
            var known = Find(kind, subject);
            if (known?.Text != text)
            {
                var alarm = new Alarm(kind, subject, [cause ?? node], text);
                Publish(known is null ? _all.Add(alarm) : _all.Replace(known, alarm));
            }

            return known is null;
        }
    }

    /// <summary>Ends an alarm.</summary>
    /// <returns>Whether the alarm had been raised.</returns>
    public bool Clear(string kind, string subject)
    {
        lock (_lock)
        {
            if (Find(kind, subject) is not { } known)
            {
                return false;
            }

            Publish(_all.Remove(known));
            return true;
        }
    }

    /// <summary>Passes all alarms to an observer, immediately and after each change. Replaces the previous observer.</summary>
    /// <param name="observer">Called under a lock, so that changes arrive in order. Must not block.</param>
    public void Observe(Action<ImmutableArray<Alarm>> observer)
    {
        lock (_lock)
        {
            _observer = observer;
            if (!_all.IsEmpty)
            {
                observer(_all);
            }
        }
    }

    private Alarm? Find(string kind, string subject) => _all.FirstOrDefault(alarm => alarm.Kind == kind && alarm.Subject == subject);

    private void Publish(ImmutableArray<Alarm> alarms)
    {
        _all = alarms;
        _observer?.Invoke(alarms);
    }
}
