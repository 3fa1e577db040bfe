using System.Text;
using Akka.Configuration;
using Mesh.Keys;
using Mesh.Tests.Support;
using Mesh.TypedServices;
using Microsoft.Extensions.DependencyInjection;
using static Mesh.FunctionalTests.Nodes.TypedNodes;

namespace Mesh.FunctionalTests.Nodes;

public sealed class TypedServiceTests(TypedNodes nodes) : IClassFixture<TypedNodes>
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly IMesh[] _meshes = [.. nodes.Cluster.Nodes.Select(node => node.Services.GetRequiredService<IMesh>())];
    private readonly string _key = $"key-{Guid.NewGuid()}";

    [Fact]
    public async Task AKeyHasOneStateWhicheverNodeIsAsked()
    {
        for (var i = 1; i <= 6; i++)
        {
            var cart = await Cart(i).Add("tea", i);
            Assert.Equal(i, cart.Lines.Count);
        }

        Assert.Equal(["tea 1", "tea 2", "tea 3", "tea 4", "tea 5", "tea 6"], (await Cart(0).Show()).Lines);
        await Cart(1).Clear();
        Assert.Empty((await Cart(0).Show()).Lines);
    }

    [Fact]
    public async Task StateOutlivesTheTimeInWhichItsKeyIsIdle()
    {
        await Cart(0).Add("tea", 1);
        var host = nodes.Cluster.Nodes.SelectMany(node => node.Runtime.Services.All.OfType<Mesh.Services.KeyedHost>())
            .Single(host => host.Activations.ContainsKey(_key));
        var unused = $"{_key}-unused";
        await _meshes[0].Get<ICart>(unused).Show();
        await Eventually.Async(
            () => !nodes.Cluster.Nodes.Any(node => node.Runtime.Services.All.OfType<Mesh.Services.KeyedHost>()
                .Any(keyed => keyed.Activations.ContainsKey(unused))),
            () => "a key without state stays",
            Patience);

        Assert.True(host.Activations.ContainsKey(_key));
        Assert.Single((await Cart(0).Show()).Lines);
    }

    [Fact]
    public async Task AnErrorOfTheServiceArrivesWithItsCodeAndText()
    {
        for (var i = 0; i < 2; i++)
        {
            var error = await Assert.ThrowsAsync<MeshException>(() => Cart(i).Add("tea", 0).AsTask());
            Assert.Equal(
                ("bad-count", "The count is 0; 1 or more is wanted.", Outcome.Refused, Reason.Unprocessable),
                (error.Code, error.Message, error.Outcome, error.Reason));
        }
    }

    [Theory]
    [InlineData("throw")]
    [InlineData("throw later")]
    public async Task AMethodThatThrowsLeavesNoTrace(string how)
    {
        await Cart(0).Add("tea", 1);

        var error = await Assert.ThrowsAsync<MeshException>(() => Cart(1).AddAnd("cup", how).AsTask());

        Assert.Equal(("handler-threw", Outcome.HandlerFailed), (error.Code, error.Outcome));
        Assert.Equal(["tea 1"], (await Cart(0).Show()).Lines);
        Assert.Equal(2, (await Cart(0).Add("tea", 2)).Lines.Count);
    }

    [Fact]
    public async Task AMethodThatIsCancelledLeavesNoTrace()
    {
        await Cart(0).Add("tea", 1);
        using var caller = new CancellationTokenSource();
        var call = Cart(0).AddAnd("cup", "wait", caller.Token).AsTask();
        await nodes.Gates.Of(_key).Arrived.Task.WaitAsync(Patience);
        await caller.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => call);
        Assert.Equal(["tea 1", "tea 2"], (await Cart(1).Add("tea", 2)).Lines);
    }

    [Fact]
    public async Task AReaderDoesNotWaitForTheWriterAndSeesTheLastFinishedState()
    {
        await Cart(0).Add("tea", 1);
        var call = Cart(0).AddAnd("cup", "wait").AsTask();
        await nodes.Gates.Of(_key).Arrived.Task.WaitAsync(Patience);

        foreach (var i in new[] { 0, 1 })
        {
            Assert.Equal(["tea 1"], (await Cart(i).Show()).Lines);
        }

        Assert.False(call.IsCompleted);
        nodes.Gates.Of(_key).Open.SetResult();
        await call;
        Assert.Equal(["tea 1", "cup 1"], (await Cart(1).Show()).Lines);
    }

    [Fact]
    public async Task AnErrorOfANestedCallThatEscapesFailsTheCaller()
    {
        var error = await Assert.ThrowsAsync<MeshException>(() => Cart(0).AddAnd("gold", "price").AsTask());

        Assert.Equal(("handler-threw", Outcome.HandlerFailed), (error.Code, error.Outcome));
        Assert.Contains("uncaught error: Call to prices/gold/quote failed (Refused): not-sold: Nobody sells gold.", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task ACircleIsNamedAndReadingIsAWayOutOfIt()
    {
        var error = await Assert.ThrowsAsync<MeshException>(() => Cart(0).AddAnd("tea", "circle").AsTask());

        Assert.Contains($"{nameof(Outcome.Rejected)}, {nameof(Reason.CallCycle)}", error.Message, StringComparison.Ordinal);
        Assert.Contains("[ReadOnly]", error.Message, StringComparison.Ordinal);
        await Cart(0).AddAnd("tea", "read");
        Assert.Single((await Cart(0).Show()).Lines);
    }

    [Fact]
    public async Task AStreamArrivesInItsOrderAndAsItIsRead()
    {
        var next = 0;
        await foreach (var line in Cart(0).Watch(5_000))
        {
            Assert.Equal($"{next++}", line);
        }

        Assert.Equal(5_000, next);
        await foreach (var line in Cart(1).Watch(int.MaxValue))
        {
            Assert.Equal("0", line);
            break;
        }

        await Eventually.Async(() => nodes.Gates.Ended.Count(key => key == _key) == 2, () => "the stream goes on", Patience);
    }

    [Fact]
    public async Task AStreamThatFailsGivesTheItemsBeforeThat()
    {
        var lines = new List<string>();
        var error = await Assert.ThrowsAsync<MeshException>(async () =>
        {
            await foreach (var line in Cart(0).Watch(-3))
            {
                lines.Add(line);
            }
        });

        Assert.Equal(["0", "1", "2"], lines);
        Assert.Equal("no-more", error.Code);
    }

    [Fact]
    public async Task AProgramWithoutTheContractCallsWithJson()
    {
        var added = await Send("cart", "ADD", """{"sku":"tea","count":2}""");
        Assert.Equal("""{"lines":["tea 2"]}""", Encoding.UTF8.GetString(added.Json.Span));

        var refused = await Send("cart", "add", """{"sku":"tea","count":0}""");
        Assert.Equal((false, "bad-count"), (refused.IsReplied, refused.Code));

        var wrong = await Send("cart", "add", """{"sku":"tea"}""");
        Assert.Equal("bad-arguments", wrong.Code);

        var unknown = await Send("cart", "remove", "");
        Assert.Equal("unknown-method", unknown.Code);
        Assert.Contains("add, addAnd, clear, show, watch", unknown.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task EachRequestHasItsOwnScope()
    {
        var before = nodes.Gates.Disposed.Count(key => key == _key);
        await Cart(0).Add("tea", 1);
        await Cart(1).Add("tea", 1);

        Assert.Equal(2, nodes.Gates.Disposed.Count(key => key == _key) - before);
    }

    [Fact]
    public void FaultsEndTheStartAllTogether()
    {
        var services = new ServiceCollection();

        var fault = Assert.Throws<MeshConfigurationException>(() => services.AddMesh(
            ConfigurationFactory.ParseString("mesh.node.port = none"),
            mesh => mesh.AddService<IBroken, BrokenService>().AddService<ICart, TwoStates>()));

        Assert.Equal(4, fault.Faults.Length);
        Assert.Contains("mesh.node.port", fault.Faults[0], StringComparison.Ordinal);
        Assert.Contains("IBroken.Take", fault.Faults[1], StringComparison.Ordinal);
        Assert.Contains("BrokenService: ", fault.Faults[2], StringComparison.Ordinal);
        Assert.Contains("TwoStates takes 2 IState", fault.Faults[3], StringComparison.Ordinal);
        Assert.Throws<ArgumentException>(() => _meshes[0].Get<IBroken>("key"));
    }

    private ICart Cart(int node) => _meshes[node % 2].Get<ICart>(_key);

    private async Task<TypedReply> Send(string service, string method, string json) => TypedReply.From(
        await nodes.Cluster[0].Client.SendAsync(service, _key, TypedCall.ToPayload(method, Encoding.UTF8.GetBytes(json))));

    [MeshService("broken")]
    internal interface IBroken
    {
        void Take();
    }

    internal sealed record Total
    {
        public int Count { get; init; }
    }

    internal sealed record Forgetful
    {
        public List<string> Names { get; } = [];
    }

    internal sealed class BrokenService(IState<Forgetful> state) : IBroken
    {
        public void Take() => state.Clear();
    }

    internal sealed class TwoStates(IState<Contents> one, IState<Total> two) : ICart
    {
        public ValueTask<Contents> Show(CancellationToken cancellation) => new(one.Value);

        public ValueTask<Contents> Add(string sku, int count, CancellationToken cancellation) => new(one.Value);

        public ValueTask AddAnd(string sku, string plan, CancellationToken cancellation) => default;

        public ValueTask Clear()
        {
            two.Clear();
            return default;
        }

        public IAsyncEnumerable<string> Watch(int lines, CancellationToken cancellation) => AsyncEnumerable.Empty<string>();
    }
}
