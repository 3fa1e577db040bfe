using System.Text.Json;
using Mesh.Keys;
using Mesh.TypedServices;

namespace Mesh;

/// <summary>
/// A fake <see cref="ITimers{T}"/> for unit tests that create a service with <c>new</c>. It records timers, and validates them as a node
/// does. A timer ticks only when the test calls <see cref="Tick"/>.
/// </summary>
/// <typeparam name="T">The contract of the service.</typeparam>
public sealed class FakeTimers<T> : ITimers<T>
    where T : class
{
    private readonly ServiceContract _contract;
    private readonly RequestTimers<T> _timers;
    private Dictionary<string, TimerSetting> _settings = [];

    /// <summary>Creates a fake with no timers.</summary>
    /// <exception cref="ArgumentException">The interface is not a valid contract. The message lists all errors.</exception>
    public FakeTimers()
        : this(ContractJson.Options)
    {
    }

    /// <summary>Creates a fake for a contract that needs custom JSON options.</summary>
    /// <param name="configureJson">The delegate that your application passes to <see cref="MeshBuilder.ConfigureJson"/>.</param>
    /// <exception cref="ArgumentException">The interface is not a valid contract. The message lists all errors.</exception>
    public FakeTimers(Action<JsonSerializerOptions> configureJson)
        : this(ContractJson.With(configureJson))
    {
    }

    private FakeTimers(JsonSerializerOptions json) => (_contract, _timers) = (MeshContract.Of<T>(json), new(Set, json));

    /// <summary>The period or the delay of each running timer, by name.</summary>
    public IReadOnlyDictionary<string, TimeSpan> All => _settings.ToDictionary(timer => timer.Key, timer => timer.Value.Interval);

    /// <inheritdoc/>
    public void Every(string name, TimeSpan period, Func<T, ValueTask> call) => _timers.Every(name, period, call);

    /// <inheritdoc/>
    public void Every(string name, TimeSpan period, TimeSpan firstDelay, Func<T, ValueTask> call) =>
        _timers.Every(name, period, firstDelay, call);

    /// <inheritdoc/>
    public void Once(string name, TimeSpan delay, Func<T, ValueTask> call) => _timers.Once(name, delay, call);

    /// <inheritdoc/>
    public void Cancel(string name) => _timers.Cancel(name);

    /// <summary>Runs one tick of a timer now. A timer that ticks once is removed first.</summary>
    /// <remarks>If the call throws, the fake discards the call's changes to timers, as a node does.</remarks>
    /// <param name="name">The name of the timer.</param>
    /// <param name="service">The service object to call.</param>
    /// <exception cref="ArgumentException">No timer with that name is running.</exception>
    public async Task Tick(string name, T service)
    {
        ArgumentNullException.ThrowIfNull(service);
        if (!_settings.TryGetValue(name, out var setting))
        {
            throw new ArgumentException(
                $"The timer '{name}' is not running. Running timers: {(_settings.Count > 0 ? string.Join(", ", _settings.Keys) : "none")}.",
                nameof(name));
        }

        if (!setting.Repeats)
        {
            _settings.Remove(name);
        }

        TypedCall.TryRead(setting.Payload, out var methodName, out _, out var json);
        var method = _contract.Find(methodName)!;
        var arguments = ArgumentReader.Read(method, json, out var error)
            ?? throw new ArgumentException($"Cannot read the arguments of the timer '{name}': {error}", nameof(name));
        var before = new Dictionary<string, TimerSetting>(_settings);
        try
        {
            await ServiceMethod.Create(method).InvokeAsync(service, arguments, CancellationToken.None).ConfigureAwait(false);
        }
        catch
        {
            _settings = before;
            throw;
        }
    }

    private void Set(string name, TimerSetting? setting)
    {
        new TimerChanges(new RequestAccess(isReadOnly: false), () => _settings.Keys).Set(name, setting); // applies a node's limits
        if (setting is null)
        {
            _settings.Remove(name);
        }
        else
        {
            _settings[name] = setting;
        }
    }
}
