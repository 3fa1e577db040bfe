using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Versioning;

/// <summary>Values that one version has stored, and that the next version reads with other types.</summary>
public sealed class StoredValueTests(ITestOutputHelper output) : IAsyncLifetime
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    private readonly ObservedCluster _test = new(output);

    [MeshService("ledger")]
    public interface ILedger<TValue>
    {
        ValueTask<TValue> Book(TValue value);

        ValueTask<string> Find();

        ValueTask Remind();

        ValueTask Audit();
    }

    private IEnumerable<string> AlarmKinds => _test.Alarms.Select(alarm => alarm.Kind);

    public Task InitializeAsync() => _test.StartAsync(Add<long, Booking, Tenant>);

    public Task DisposeAsync() => _test.StopAsync();

    [Fact]
    public async Task Entry_KeyTypeChanged_IsLoggedAndRaisesAnAlarm()
    {
        await _test.Cluster.Get<ILedger<Booking>>("a").Book(new("rent", 500));
        await _test.RedeployAsync(Add<Guid, Booking, Tenant>);

        Assert.Equal("", await _test.Cluster.Get<ILedger<Booking>>("a").Find());

        Mentions.Any(_test.Log, "keys of another type", "'default'", "'ledger'", "Guid");
        await _test.AdvanceUntilAsync(() => AlarmKinds.Contains("entries-incompatible"), TimeSpan.Zero);
    }

    [Fact]
    public async Task StoredReply_MemberRenamed_FailsAsUnknown()
    {
        var options = new RequestOptions { RequestId = "first" };
        await _test.Cluster.Get<ILedger<Booking>>("a", options).Book(new("rent", 500));
        await _test.RedeployAsync(Add<long, RenamedBooking, Tenant>);

        var failure = await Assert.ThrowsAnyAsync<MeshException>(
            () => _test.Cluster.Get<ILedger<Booking>>("a", options).Book(new("rent", 500)).AsTask());

        Assert.Equal(Outcome.Unknown, failure.Outcome);
        Mentions.All(failure.Message, "state-unreadable", "has run", "[JsonPropertyName(\"amount\")]");
    }

    [Fact]
    public async Task StoredReply_MemberOnlyRemoved_IsReturned()
    {
        var options = new RequestOptions { RequestId = "first" };
        await _test.Cluster.Get<ILedger<Booking>>("a", options).Book(new("rent", 500));
        await _test.RedeployAsync(Add<long, ShortBooking, Tenant>);

        Assert.Equal(new("rent", 500), await _test.Cluster.Get<ILedger<Booking>>("a", options).Book(new("rent", 500)));
    }

    [Fact]
    public async Task Reminder_MemberOfIdentityRenamed_WaitsForAVersionThatKnowsIt()
    {
        await _test.Cluster.WithContext(new Tenant("acme")).Get<ILedger<Booking>>("a").Remind();

        await _test.RedeployAsync(Add<long, Booking, RenamedTenant>);
        await _test.AdvanceUntilAsync(
            () => _test.HasLogged("'tenant'", "Missing: name", "Unknown: id") || !_test.Calls.Received.IsEmpty, Minute);
        Assert.Empty(_test.Calls.Received);

        await _test.RedeployAsync(Add<long, Booking, Tenant>);
        await _test.AdvanceUntilAsync(() => !_test.Calls.Received.IsEmpty, Minute);
        Assert.Equal(["Tenant { Id = acme }"], _test.Calls.Received);
    }

    [Fact]
    public async Task Reminder_MemberOfOtherContextValueRenamed_Waits()
    {
        await _test.RedeployAsync(mesh => Add<long, Booking, Tenant>(mesh, identifiesCaller: false));
        var redeployed = _test.Cluster.Nodes.Single().Services.GetRequiredService<IMesh>(); // the cluster's client has the first settings
        await redeployed.WithContext(new Tenant("acme")).Get<ILedger<Booking>>("a").Remind();

        await _test.RedeployAsync(mesh => Add<long, Booking, RenamedTenant>(mesh, identifiesCaller: false));
        await _test.AdvanceUntilAsync(
            () => _test.HasLogged("'tenant'", "Missing: name", "Unknown: id") || !_test.Calls.Received.IsEmpty, Minute);

        Assert.Empty(_test.Calls.Received);
    }

    [Fact]
    public async Task Call_MemberOfIdentityRenamed_DoesNotRunWithAnEmptyIdentity()
    {
        await _test.RedeployAsync(Add<long, Booking, RenamedTenant>);

        await Assert.ThrowsAsync<MeshException>(() => _test.Cluster.WithContext(new Tenant("acme")).Get<ILedger<Booking>>("a").Audit().AsTask());

        Assert.Empty(_test.Calls.Received);
        Mentions.Any(_test.Log, "'id'", "'name'");
    }

    private static void Add<TKey, TValue, TTenant>(MeshBuilder mesh)
        where TKey : struct
        where TValue : class
        where TTenant : class => Add<TKey, TValue, TTenant>(mesh, identifiesCaller: true);

    private static void Add<TKey, TValue, TTenant>(MeshBuilder mesh, bool identifiesCaller)
        where TKey : struct
        where TValue : class
        where TTenant : class => mesh
        .AddService<ILedger<TValue>, LedgerService<TKey, TValue, TTenant>>()
        .AddContext<TTenant>(options => (options.Name, options.IdentifiesCaller) = ("tenant", identifiesCaller));

    public sealed record Booking(string Text, long Amount);

    public sealed record RenamedBooking(string Text, long Cents);

    public sealed record ShortBooking(string Text);

    public sealed record Tenant(string Id);

    public sealed record RenamedTenant(string Name);

    public sealed record Ledger<TValue>
        where TValue : class
    {
        public TValue? Last { get; init; }
    }

    private sealed class LedgerService<TKey, TValue, TTenant>(
        IState<Ledger<TValue>> state,
        IStateMap<TKey, TValue> entries,
        IReminders<ILedger<TValue>> reminders,
        IMeshContext<TTenant> tenant,
        Calls calls) : ILedger<TValue>
        where TKey : struct
        where TValue : class
        where TTenant : class
    {
        public ValueTask<TValue> Book(TValue value)
        {
            state.Value = new() { Last = value };
            entries.Set(default, value);
            return new(value);
        }

        public async ValueTask<string> Find() => $"{await entries.GetAsync(default)}";

        public ValueTask Remind()
        {
            reminders.Set("audit", Minute, ledger => ledger.Audit());
            return default;
        }

        public ValueTask Audit() => calls.Record($"{tenant.Value}");
    }
}
