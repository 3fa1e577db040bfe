using System.Collections.Concurrent;
using Mesh.Storage;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Failures;

[MeshService("parcels")]
public interface IParcels
{
    /// <summary>Has two attempts of six hours each.</summary>
    Task<int> Ship(string parcel, CancellationToken cancellationToken = default);

    /// <summary>Has the service's settings.</summary>
    Task Track(string parcel, CancellationToken cancellationToken = default);

    [On<Packed>]
    Task OnPacked(Packed packed);

    Task Pack(string parcel);

    Task Remind(string parcel);

    [ReadOnly]
    Task<string> ReadNotes();
}

[MeshService("carrier")]
public interface ICarrier
{
    Task Book(TimeSpan delay);

    Task Relay();

    Task Forward();

    Task<int> Count();
}

public sealed record Packed(string Parcel);

public sealed record Ledger
{
    public string Notes { get; init; } = "";

    /// <summary>An infinite value cannot be saved.</summary>
    public double Weight { get; init; }
}

/// <summary>What a method or a handler can use. The state is null in a stateless service.</summary>
public sealed record ParcelRun(string Parcel, IMesh Mesh, IState<Ledger>? State, CancellationToken Token);

/// <summary>What the methods and the handler of a test do, and what they have seen.</summary>
public sealed class Depot
{
    public ConcurrentQueue<(string Parcel, string? Operation)> Runs { get; } = new();

    public ConcurrentQueue<(FailedMessage Failed, string? Operation)> Failures { get; } = new();

    public Func<ParcelRun, Task> Run { get; set; } = _ => throw new IOException("no carrier");

    public Func<ParcelRun, Task<bool>> Handle { get; set; } = _ => Task.FromResult(true);

    /// <summary>For each message that the filter has seen, whether the failure handler was called.</summary>
    public ConcurrentQueue<bool> FilteredHandlers { get; } = new();

    /// <summary>Null lets every call pass.</summary>
    public Exception? FilterError { get; set; }
}

public class Parcels(Depot depot, IMesh mesh, IMeshOperation operation) : IParcels
{
    protected virtual IState<Ledger>? State => null;

    [MessageOptions(MaxAttempts = 2, TimeoutSeconds = 6 * 3_600)]
    public async Task<int> Ship(string parcel, CancellationToken cancellationToken)
    {
        await Track(parcel, cancellationToken);
        return 1;
    }

    public async Task Track(string parcel, CancellationToken cancellationToken)
    {
        Note(parcel);
        depot.Runs.Enqueue((parcel, operation.Id));
        await depot.Run(new(parcel, mesh, State, cancellationToken));
    }

    [MessageOptions(MaxAttempts = 1)]
    public Task OnPacked(Packed packed) => Track(packed.Parcel, CancellationToken.None);

    public virtual Task Pack(string parcel) => throw new NotSupportedException();

    public virtual Task Remind(string parcel) => throw new NotSupportedException();

    public Task<string> ReadNotes() => Task.FromResult(State?.Value.Notes ?? "");

    protected async ValueTask<bool> HandleAsync(FailedMessage failed, CancellationToken cancellationToken)
    {
        Note("handled");
        depot.Failures.Enqueue((failed, operation.Id));
        return await depot.Handle(new("", mesh, State, cancellationToken));
    }

    private void Note(string text) => State?.Value = State.Value with { Notes = $"{State.Value.Notes} {text}".Trim() };
}

public class PublishingParcels(Depot depot, IMesh mesh, IMeshOperation operation, IState<Ledger> state, IEvents events)
    : Parcels(depot, mesh, operation)
{
    protected override IState<Ledger> State => state;

    public override Task Pack(string parcel)
    {
        events.Publish(new Packed(parcel));
        return Task.CompletedTask;
    }
}

public class StoredParcels(Depot depot, IMesh mesh, IMeshOperation operation, IState<Ledger> state, IEvents events, IReminders<IParcels> reminders)
    : PublishingParcels(depot, mesh, operation, state, events)
{
    public override Task Remind(string parcel)
    {
        reminders.Set(parcel, TimeSpan.Zero, parcels => new(parcels.Ship(parcel, CancellationToken.None)));
        return Task.CompletedTask;
    }
}

public sealed class HandledParcels(
    Depot depot, IMesh mesh, IMeshOperation operation, IState<Ledger> state, IEvents events, IReminders<IParcels> reminders)
    : StoredParcels(depot, mesh, operation, state, events, reminders), IFailedMessageHandler
{
    public ValueTask<bool> TryHandleAsync(FailedMessage failed, CancellationToken cancellationToken) => HandleAsync(failed, cancellationToken);
}

public sealed class StatelessParcels(Depot depot, IMesh mesh, IMeshOperation operation) : Parcels(depot, mesh, operation), IFailedMessageHandler
{
    public ValueTask<bool> TryHandleAsync(FailedMessage failed, CancellationToken cancellationToken) => HandleAsync(failed, cancellationToken);
}

public sealed class Carrier(IMesh mesh, IState<Ledger> state) : ICarrier
{
    public Task Book(TimeSpan delay) => throw MeshException.RetryLater(delay, "The carrier is busy.");

    public Task Relay() => mesh.Get<ICarrier>("other").Book(TimeSpan.FromHours(5));

    [ForwardRefusals]
    public Task Forward() => Relay();

    public Task<int> Count() => Task.FromResult((int)(state.Value = new() { Weight = state.Value.Weight + 1 }).Weight);
}

public sealed class DepotFilter(Depot depot) : IMeshFilter
{
    public ValueTask InvokeAsync(MeshCall call, MeshCallDelegate next)
    {
        if (call.Kind != MeshCallKind.Message)
        {
            return next(call);
        }

        depot.FilteredHandlers.Enqueue(call.IsFailureHandler);
        return depot.FilterError is { } error ? throw error : next(call);
    }
}

/// <summary>A cluster with the services <c>parcels</c> and <c>carrier</c>.</summary>
public abstract class ParcelTest(ITestOutputHelper output) : IAsyncLifetime
{
    protected const string InMemory = "mesh.state.store = memory";

    protected static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);

    private readonly ConcurrentQueue<string> _log = new();
    private MeshTestCluster? _cluster;

    protected FakeTimeProvider Clock { get; } = new();

    protected Depot Depot { get; } = new();

    protected MeshTestCluster Cluster => _cluster!;

    protected IParcels Receiver => Cluster.Get<IParcels>("a");

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _cluster?.DisposeAsync().AsTask() ?? Task.CompletedTask;

    protected static Task WaitUntilAsync(Func<bool> condition) =>
        Eventually.Async(() => Task.FromResult(condition()), () => "the condition is not true", Timeout);

    protected Task StartAsync<TService>(Action<ServiceSettings>? settings = null, string hocon = "", bool hasFilter = false)
        where TService : class, IParcels => StartAsync(
        mesh =>
        {
            mesh.AddService<IParcels, TService>(settings ?? (_ => { })).AddService<ICarrier, Carrier>();
            if (hasFilter)
            {
                mesh.AddFilter<DepotFilter>();
            }
        },
        hocon);

    protected async Task StartAsync(Action<MeshBuilder> configure, string hocon = "") =>
        _cluster = await MeshTestCluster.StartAsync(1, Clock, configure, new()
        {
            Hocon = hocon,
            Services = services => services.AddSingleton(Depot),
            Timeout = Timeout,
            Log = line =>
            {
                _log.Enqueue(line);
                output.WriteLine(line);
            },
        });

    protected bool IsLogged(params string[] parts) => _log.Any(line => Mentions.Has(line, parts));

    protected ValueTask SendAsync(params string[] parcels) => Cluster.SendAsync(messages => Array.ForEach(
        parcels, parcel => messages.To<IParcels>("a").Send(receiver => receiver.Ship(parcel, CancellationToken.None))));

    /// <summary>Lets the due work end, moves the clock, and lets the work end that has become due.</summary>
    protected async Task AdvanceAsync(TimeSpan time)
    {
        await Cluster.WaitUntilIdleAsync();
        Clock.Advance(time);
        await Cluster.WaitUntilIdleAsync();
    }

    protected Task AdvanceUntilAsync(TimeSpan step, Func<bool> condition) => Eventually.Async(
        async () =>
        {
            await Cluster.Settle();
            Clock.Advance(condition() ? TimeSpan.Zero : step);
            return condition();
        },
        () => "the condition is not true",
        Timeout);

    protected async Task<IReadOnlyList<BackgroundItem>> ListAsync(BackgroundState state) =>
        (await Cluster.Background.ListAsync(new() { Name = "parcels", State = state })).Items;

    private protected StoredMessage[] GetMessages() => [.. Cluster.Database.Tables.AllMail.Select(one => one.Message)];
}
