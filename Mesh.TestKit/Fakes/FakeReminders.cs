using System.Runtime.InteropServices;
using System.Text.Json;
using Mesh.TypedServices;

namespace Mesh;

/// <summary>Keeps the reminders of a service that a test creates with <c>new</c>. It refuses what a node refuses.</summary>
/// <typeparam name="T">The service's contract.</typeparam>
public sealed class FakeReminders<T> : IReminders<T>
    where T : class
{
    private readonly ServiceContract _contract;
    private readonly TimeProvider _clock;
    private RequestReminders _reminders;

    /// <summary>Creates the reminders of a key, which has none.</summary>
    /// <param name="clock">The test's clock.</param>
    /// <exception cref="ArgumentException">The interface is no contract; lists every fault.</exception>
    public FakeReminders(TimeProvider clock)
        : this(clock, ContractJson.Options)
    {
    }

    /// <summary>Creates the reminders of a key, for a contract whose types need more than the default JSON.</summary>
    /// <param name="clock">The test's clock.</param>
    /// <param name="configureJson">What the nodes give to <see cref="MeshBuilder.ConfigureJson"/>.</param>
    /// <exception cref="ArgumentException">The interface is no contract; lists every fault.</exception>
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
    public bool Cancel(string name) => Real.Cancel(name);

    /// <summary>Does what a node does when a reminder is due: removes it, and makes its call. The test's clock may say any time.</summary>
    /// <remarks>If the call throws, the reminders are those from before it: a node would try again.</remarks>
    /// <param name="name">The reminder's name.</param>
    /// <param name="service">The service that gets the call.</param>
    /// <exception cref="ArgumentException">There is no reminder of that name.</exception>
    public async Task Fire(string name, T service)
    {
        ArgumentNullException.ThrowIfNull(service);
        if (!_reminders.Current.All.TryGetValue(name, out var reminder))
        {
            throw new ArgumentException(
                $"There is no reminder '{name}'. There is: {(All.Count > 0 ? string.Join(", ", All.Keys) : "none")}.", nameof(name));
        }

        var method = _contract.Find(reminder.Method)!;
        var arguments = ArgumentReader.Read(method, JsonMarshal.GetRawUtf8Value(reminder.Arguments), out var fault)
            ?? throw new ArgumentException($"The reminder '{name}' can't be read: {fault}", nameof(name));
        var before = _reminders.Current;
        Cancel(name);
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
        RequestReminders.Of(_contract).Begin(new RequestAccess(isReadOnly: false), all, version: 0, _clock, FakeMessages.MaxBytes);
}
