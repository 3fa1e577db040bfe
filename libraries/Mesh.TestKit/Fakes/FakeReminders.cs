using System.Text.Json;
using Mesh.Keys;
using Mesh.TypedServices;

namespace Mesh;

/// <summary>
/// A fake <see cref="IReminders{T}"/> for unit tests that create a service with <c>new</c>. It records reminders, and validates them as a
/// node does.
/// </summary>
/// <typeparam name="T">The contract of the service.</typeparam>
public sealed class FakeReminders<T> : IReminders<T>
    where T : class
{
    private readonly ServiceContract _contract;
    private readonly TimeProvider _clock;
    private RequestReminders _reminders;

    /// <summary>Creates a fake with no reminders.</summary>
    /// <param name="clock">The test's clock.</param>
    /// <exception cref="ArgumentException">The interface is not a valid contract. The message lists all errors.</exception>
    public FakeReminders(TimeProvider clock)
        : this(clock, ContractJson.Options)
    {
    }

    /// <summary>Creates a fake for a contract that needs custom JSON options.</summary>
    /// <param name="clock">The test's clock.</param>
    /// <param name="configureJson">The delegate that your application passes to <see cref="MeshBuilder.ConfigureJson"/>.</param>
    /// <exception cref="ArgumentException">The interface is not a valid contract. The message lists all errors.</exception>
    public FakeReminders(TimeProvider clock, Action<JsonSerializerOptions> configureJson)
        : this(clock, ContractJson.With(configureJson))
    {
    }

    private FakeReminders(TimeProvider clock, JsonSerializerOptions json)
    {
        ArgumentNullException.ThrowIfNull(clock);
        (_contract, _clock) = (MeshContract.Of<T>(json), clock);
        _reminders = With(ReminderSet.Empty);
    }

    /// <inheritdoc/>
    public IReadOnlyDictionary<string, DateTimeOffset> All => Real.All;

    private IReminders<T> Real => (IReminders<T>)_reminders;

    /// <inheritdoc/>
    public void Set(string name, DateTimeOffset due, Func<T, ValueTask> call) => Real.Set(name, due, call);

    /// <inheritdoc/>
    public void Set(string name, TimeSpan after, Func<T, ValueTask> call) => Real.Set(name, after, call);

    /// <inheritdoc/>
    public void Every(string name, TimeSpan period, Func<T, ValueTask> call) => Real.Every(name, period, call);

    /// <inheritdoc/>
    public void Cron(string name, string expression, string timeZone, Func<T, ValueTask> call) => Real.Cron(name, expression, timeZone, call);

    /// <inheritdoc/>
    public bool Cancel(string name) => Real.Cancel(name);

    /// <summary>
    /// Runs a reminder now, regardless of its due time. Like a node, this method removes the reminder, or replaces it with its
    /// next occurrence, and then calls the service.
    /// </summary>
    /// <remarks>If the call throws, the fake restores the previous reminders, because a node would retry the reminder.</remarks>
    /// <param name="name">The name of the reminder.</param>
    /// <param name="service">The service object to call.</param>
    /// <exception cref="ArgumentException">No reminder with that name exists.</exception>
    public async Task Fire(string name, T service)
    {
        ArgumentNullException.ThrowIfNull(service);
        if (!_reminders.Current.All.TryGetValue(name, out var reminder))
        {
            throw new ArgumentException(
                $"The reminder '{name}' does not exist. Existing reminders: "
                + $"{(All.Count > 0 ? string.Join(", ", All.Keys) : "none")}.", nameof(name));
        }

        var call = reminder.ParseCall()!.Value;
        var method = _contract.Find(call.Method)!;
        var arguments = ArgumentReader.Read(method, call.Arguments, out var fault)
            ?? throw new ArgumentException($"Cannot read the arguments of the reminder '{name}': {fault}", nameof(name));
        var before = _reminders.Current;
        _reminders = With(reminder.GetNextOccurrence(call, _clock.GetUtcNow()) is { } next ? before.Set(name, next) : before.Remove(name));
        try
        {
            await ServiceMethod.Create(method).InvokeAndSerializeAsync(service, arguments, format: null, CancellationToken.None)
                .ConfigureAwait(false);
        }
        catch
        {
            _reminders = With(before);
            throw;
        }
    }

    private RequestReminders With(ReminderSet all) =>
        RequestReminders.CreatePrototype(_contract)
            .Begin(new RequestAccess(isReadOnly: false), all, version: 0, _clock, FakeMessages.MaxBytes);
}
