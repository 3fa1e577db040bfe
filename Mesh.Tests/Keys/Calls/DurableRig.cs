using System.Text;
using Mesh.Background;
using Mesh.Configuration;
using Mesh.Contracts;
using Mesh.Hosting;
using Mesh.Keys;
using Mesh.Membership;
using Mesh.Services;
using Mesh.Storage;
using Mesh.Storage.Memory;
using Mesh.Storage.Sqlite;
using Mesh.Telemetry;
using Mesh.Tests.Support;
using Mesh.TypedServices;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;

namespace Mesh.Tests.Keys;

/// <summary>Runs requests for the key <c>a</c> of a service with state in an SQLite file. The key can have several owners.</summary>
internal sealed class DurableRig : IAsyncDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("mesh-state-").FullName;
    private readonly TestKeys _store;
    private StateStore _open = null!;

    private DurableRig(Safeguards? replicaSafeguards, IStoreProvider? provider, TimeProvider clock)
    {
        Database = new(new SqliteDatabase(_directory));
        var node = new NodeContext("node1", clock, NullLogger.Instance, replicaSafeguards);
        provider ??= replicaSafeguards is null ? new SqliteStoreProvider("a file") : new MemoryStoreProvider(Database);
        var trustsLease = replicaSafeguards?.IsOn(Safeguard.CompareWithStore) != true;
        _store = new(provider, node, new(MaxPayloadBytes: 1_000) { TrustsLease = trustsLease }, () => View);
    }

    public BreakableDatabase Database { get; }

    public StoreSharing Sharing => _store.Connection.Sharing;

    public StoreHealth Health => _store.Get<StoreHealth>();

    /// <summary>The settings of the keys that are activated from now on.</summary>
    public ServiceDefinition Settings { get; set; } = TestOptions.Of().ServiceDefaults;

    /// <summary>The cluster as the node sees it.</summary>
    public MeshView View { get; set; } = MeshView.Empty;

    /// <summary>Awaited inside the methods <c>addAndWait</c> and <c>lookAndWait</c>.</summary>
    public Func<Task> Inside { get; set; } = () => Task.CompletedTask;

    /// <param name="replicaSafeguards">Runs the key as in replica mode; null for a node with seeds.</param>
    /// <param name="provider">Decides whether the store has health checks. The state is in an SQLite file in any case.</param>
    /// <param name="clock">The node's clock; null for the system's.</param>
    public static async Task<DurableRig> StartAsync(
        Safeguards? replicaSafeguards = null, IStoreProvider? provider = null, TimeProvider? clock = null)
    {
        var rig = new DurableRig(replicaSafeguards, provider, clock ?? TimeProvider.System);
        rig._open = await StateStore.OpenAsync(rig.Database, new StoreOptions { MaxStateBytes = 10_000 }, default);
        rig._store.Connection.Use(rig._open, "here");
        return rig;
    }

    /// <summary>Activates the key, on this node or another.</summary>
    public Owner<T> Activate<T>(Func<KeyedHost, Activation, ServedKey>? serve = null, CancellationToken stopping = default)
        where T : class, ICounted, new()
    {
        var host = new KeyedHost(
            Settings with { Name = "counter", Type = typeof(KeyedActor) }, 1_000, TimeProvider.System, new(TimeProvider.System, TimeSpan.FromMinutes(1)));
        var activation = host.NewActivation("a");
        var served = serve?.Invoke(host, activation) ?? new ServedKey(host, activation);
        return new(host, _store.Handlers.CreateDurable<T>(CreateService<T>(), new DurableKey("counter", "a"), served, stopping));
    }

    public async ValueTask DisposeAsync()
    {
        Database.Mend();
        await _open.DisposeAsync();
        Directory.Delete(_directory, recursive: true);
    }

    private TypedService CreateService<T>()
        where T : class, ICounted, new()
    {
        var service = ServiceClass.Read(BuiltInFeatures.All, typeof(ICounter), typeof(Counter<T>)).Class!;
        var provider = new ServiceCollection().AddCallServices().AddSingleton(this).BuildServiceProvider();
        return TestServices.Create(service, provider, 1_000, TimeProvider.System);
    }
}

/// <summary>One activation of the key.</summary>
internal sealed record Owner<T>(KeyedHost Host, DurableKeyHandler<T> Content)
    where T : class, ICounted, new()
{
    /// <summary>
    /// Sends a request, and returns its reply as text: the payload, or an outcome and a reason such as <c>Rejected Moved</c>.
    /// </summary>
    public async Task<string> Ask(
        string method,
        string arguments = "",
        string? id = null,
        bool again = false,
        double seconds = 30,
        CancellationToken cancellation = default)
    {
        var payload = TypedCall.ToPayload(method, Encoding.UTF8.GetBytes(arguments));
        var kind = Content.Classify(payload);
        var request = new Request("counter", "a", payload, TimeSpan.FromSeconds(seconds)) { Kind = kind, AttemptsId = id, MayHaveRun = again };
        var reply = await (kind.IsReadOnly() ? Content.ReadAsync(request, cancellation) : Content.HandleAsync(request, cancellation));
        return reply.Reason == Reason.None
            ? Encoding.UTF8.GetString(reply.Payload.Span)
            : $"{reply.Outcome ?? Outcome.Refused} {reply.Reason} {reply.Detail}";
    }
}

/// <summary>State with a number.</summary>
public interface ICounted
{
    int Count { get; set; }
}

public sealed class Total : ICounted
{
    public int Count { get; set; }

    public string Text { get; set; } = "";
}

/// <summary>A later version of <see cref="Total"/>, with a different member.</summary>
public sealed class LaterTotal : ICounted
{
    public int Count { get; set; }

    public int[] Steps { get; set; } = [];
}

[MeshService("counter")]
public interface ICounter
{
    ValueTask<int> Add();

    ValueTask<int> AddAndWait();

    ValueTask AddAndFail();

    ValueTask AddAndRefuse();

    ValueTask<int> Look();

    ValueTask LookAndWait();

    ValueTask Fill(int bytes);

    ValueTask Clear();

    [ReadOnly]
    ValueTask<int> Count();
}

internal sealed class Counter<T>(IState<T> state, DurableRig rig) : ICounter
    where T : class, ICounted, new()
{
    public ValueTask<int> Add() => new(++state.Value.Count);

    public async ValueTask<int> AddAndWait()
    {
        state.Value.Count++;
        await rig.Inside();
        return state.Value.Count;
    }

    public ValueTask AddAndFail()
    {
        state.Value.Count++;
        throw new TimeoutException("as asked");
    }

    public ValueTask AddAndRefuse()
    {
        state.Value.Count++;
        throw MeshException.Refused("no", "Not now.");
    }

    public ValueTask<int> Look() => new(state.Value.Count);

    public async ValueTask LookAndWait() => await rig.Inside();

    public ValueTask Fill(int bytes)
    {
        if (state.Value is Total total)
        {
            total.Text = new string('x', bytes);
        }
        else if (state.Value is LaterTotal later)
        {
            later.Steps = new int[bytes];
        }

        return default;
    }

    public ValueTask Clear()
    {
        state.Clear();
        return default;
    }

    public ValueTask<int> Count() => new(state.Value.Count);
}
