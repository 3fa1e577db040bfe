using Mesh.Background;
using Mesh.Keys;
using Mesh.Tests.Support;
using Mesh.TypedServices;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Tests.Keys;

/// <summary>Tests one request to a typed service, from its payload to its effects.</summary>
public sealed class ServiceRunTests
{
    private readonly ServiceCollection _services = new();
    private readonly StateInMemory<Total> _state = new();

    [Fact]
    public async Task Request_CanceledButMethodIgnoresIt_ChangesNothing()
    {
        var service = CreateService<Counter>();
        await service.HandleAsync(Call("add"), _state, CancellationToken.None);

        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => service.HandleAsync(Call("add"), _state, new CancellationToken(canceled: true)).AsTask());

        Assert.Equal("1", System.Text.Encoding.UTF8.GetString((await service.HandleAsync(Call("count"), _state, default)).Payload.Span));
    }

    [Fact]
    public async Task Request_ConstructorThrows_PropagatesTheExceptionAndDisposesDependencies()
    {
        var connection = new Connection();
        _services.AddScoped<RequestScope>().AddScoped(_ => connection);

        var exception = await Assert.ThrowsAsync<TimeoutException>(
            () => CreateService<Broken>().HandleAsync(Call("add"), _state, CancellationToken.None).AsTask());

        Assert.Equal("as asked", exception.Message);
        Assert.True(connection.IsDisposed);
    }

    [Theory]
    [InlineData("add")]
    [InlineData("addAll")]
    public async Task ReadOnlyMethod_ChangesAListInItsState_Fails(string method)
    {
        var service = ServiceClass.Read(BuiltInFeatures.All, typeof(INotes), typeof(Notes)).Class!;
        var notes = TestServices.Create(service, _services.BuildServiceProvider(), 1_000, TimeProvider.System);
        var state = new StateInMemory<List<string>>();

        var exception = await Assert.ThrowsAsync<InvalidOperationException>(
            () => notes.HandleAsync(Call(method), state, default).AsTask());

        Mentions.All(exception.Message, "state cannot be changed", "[ReadOnly]");
        Assert.Equal("0", System.Text.Encoding.UTF8.GetString((await notes.HandleAsync(Call("count"), state, default)).Payload.Span));
    }

    [Fact]
    public void BeginChanges_ServiceTakesOnlyState_CreatesNoUnitOfWork()
    {
        var service = ServiceClass.Read(BuiltInFeatures.All, typeof(ICounter), typeof(Counter)).Class!;
        var instances = TestServices.CreateInstances(service, _services.BuildServiceProvider(), TimeProvider.System);

        Assert.IsAssignableFrom<IState<Total>>(instances.BeginChanges(Call("add"), new(_state), isReadOnly: false));
    }

    private static Request Call(string method) => new("counter", "a", TypedCall.ToPayload(method, default), TimeSpan.FromSeconds(5));

    private TypedService CreateService<T>()
    {
        var service = ServiceClass.Read(BuiltInFeatures.All, typeof(ICounter), typeof(T)).Class!;
        return TestServices.Create(service, _services.BuildServiceProvider(), 1_000, TimeProvider.System);
    }

    [MeshService("counter")]
    public interface ICounter
    {
        ValueTask Add();

        [ReadOnly]
        ValueTask<int> Count();
    }

    [MeshService("notes")]
    public interface INotes
    {
        [ReadOnly]
        ValueTask<int> Add();

        [ReadOnly]
        IAsyncEnumerable<int> AddAll();

        [ReadOnly]
        ValueTask<int> Count();
    }

    internal sealed class Notes(IState<List<string>> state) : INotes
    {
        public ValueTask<int> Add()
        {
            state.Value.Add("tea");
            return Count();
        }

        public async IAsyncEnumerable<int> AddAll()
        {
            yield return await Add();
        }

        public ValueTask<int> Count() => new(state.Value.Count);
    }

    public sealed record Total
    {
        public int Count { get; init; }
    }

    internal sealed class Counter(IState<Total> state) : ICounter
    {
        public ValueTask Add()
        {
            state.Value = new() { Count = state.Value.Count + 1 };
            return default;
        }

        public ValueTask<int> Count() => new(state.Value.Count);
    }

    internal sealed class Broken : ICounter
    {
        public Broken(Connection connection) => throw new TimeoutException(connection.IsDisposed ? "too late" : "as asked");

        public ValueTask Add() => default;

        public ValueTask<int> Count() => default;
    }

    internal sealed class Connection : IAsyncDisposable
    {
        public bool IsDisposed { get; private set; }

        public ValueTask DisposeAsync()
        {
            IsDisposed = true;
            return default;
        }
    }
}
