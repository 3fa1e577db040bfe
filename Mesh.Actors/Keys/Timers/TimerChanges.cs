using System.Text.Json;
using Mesh.Contracts;
using Mesh.TypedServices;

namespace Mesh.Keys;

/// <summary>The changes that one request makes to the timers of its key. Thread-safe.</summary>
/// <param name="access">Whether the request may make changes.</param>
/// <param name="getExistingNames">Returns the names of the key's timers before the request.</param>
internal sealed class TimerChanges(RequestAccess access, Func<IEnumerable<string>> getExistingNames)
{
    public const int MaxTimers = 100;
    public const int MaxNameLength = 100;

    private readonly Dictionary<string, TimerSetting?> _settings = []; // null stops a timer; also the lock
    private bool _stopsAll;

    public bool IsEmpty => _settings.Count == 0 && !_stopsAll;

    /// <summary>Whether the request starts a timer that the key does not have yet.</summary>
    public bool AddsTimer => GetNames().Except(getExistingNames()).Any();

    public void Set(string name, TimerSetting? setting)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(name.Length, MaxNameLength, nameof(name));
        lock (_settings)
        {
            access.ThrowIfReadOnly("Timers cannot be changed");
            if (setting is not null && GetNames().Count(other => other != name) >= MaxTimers)
            {
                throw new InvalidOperationException(
                    $"Cannot start the timer '{name}', because the key already has {MaxTimers} timers. Use one timer for several tasks.");
            }

            _settings[name] = setting;
        }
    }

    public void StopAll()
    {
        lock (_settings)
        {
            _settings.Clear();
            _stopsAll = true;
        }
    }

    /// <inheritdoc cref="UnitOfWork.Mark"/>
    public Undo Mark()
    {
        lock (_settings)
        {
            var (settings, stopsAll) = (_settings.ToArray(), _stopsAll);
            return () => Restore(settings, stopsAll);
        }
    }

    /// <summary>Call this after the request's access has ended.</summary>
    public void ApplyTo(TimerTable table, TimeSpan now)
    {
        if (_stopsAll)
        {
            table.Clear();
        }

        foreach (var (name, setting) in _settings)
        {
            table.Set(name, setting, now);
        }
    }

    private void Restore(KeyValuePair<string, TimerSetting?>[] settings, bool stopsAll)
    {
        lock (_settings)
        {
            _stopsAll = stopsAll;
            _settings.Clear();
            foreach (var (name, setting) in settings)
            {
                _settings[name] = setting;
            }
        }
    }

    private IEnumerable<string> GetNames() => (_stopsAll ? [] : getExistingNames())
        .Where(name => !_settings.ContainsKey(name))
        .Concat(_settings.Where(change => change.Value is not null).Select(change => change.Key));
}

/// <summary>Validates and records the timers that a service sets.</summary>
/// <param name="set">Starts, replaces or stops a timer.</param>
/// <param name="json">The contract's JSON options.</param>
internal sealed class RequestTimers<T>(Action<string, TimerSetting?> set, JsonSerializerOptions json) : ITimers<T>
    where T : class
{
    private const int MaxArgumentBytes = 64 * 1024;

    private static readonly TimeSpan MinPeriod = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan MaxInterval = TimeSpan.FromDays(1);

    public void Every(string name, TimeSpan period, Func<T, ValueTask> call) => Every(name, period, firstDelay: period, call);

    public void Every(string name, TimeSpan period, TimeSpan firstDelay, Func<T, ValueTask> call)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(period, MinPeriod);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(period, MaxInterval);
        ArgumentOutOfRangeException.ThrowIfLessThan(firstDelay, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(firstDelay, MaxInterval);
        set(name, Record(call, period, repeats: true) with { FirstDelay = firstDelay });
    }

    public void Once(string name, TimeSpan delay, Func<T, ValueTask> call)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(delay, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(delay, MaxInterval);
        set(name, Record(call, delay, repeats: false));
    }

    public void Cancel(string name) => set(name, null);

    private TimerSetting Record(Func<T, ValueTask> call, TimeSpan interval, bool repeats)
    {
        var recorded = RecordedCall.Record(call, int.MaxValue, json);
        if (recorded.Arguments.Length > MaxArgumentBytes)
        {
            throw new ArgumentException(
                $"The arguments of the timer have {recorded.Arguments.Length} bytes as JSON; the maximum is {MaxArgumentBytes}. Keep the "
                + "data in the state or in a live object.",
                nameof(call));
        }

        var payload = TypedCall.ToPayload(recorded.Method, recorded.Arguments);
        return new(payload, RequestMetadata.Create(context: AmbientContext.Current), interval, repeats);
    }
}
