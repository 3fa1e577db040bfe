using System.Collections.Immutable;
using Mesh.Keys;
using Mesh.Tests.Support;
using Mesh.TypedServices;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.FunctionalTests.Nodes;

/// <summary>Two real nodes with a service whose contract has a format, and one that knows only JSON.</summary>
public sealed class FormattedNodes : IAsyncLifetime
{
    internal TestCluster Cluster { get; private set; } = null!;

    public async Task InitializeAsync() => Cluster = await TestCluster.StartAsync(
        2,
        mesh => mesh
            .AddService<FormattedServiceTests.IPackedStock, FormattedServiceTests.StockService>()
            .AddService<FormattedServiceTests.IPlainStock, FormattedServiceTests.StockService>());

    public async Task DisposeAsync() => await Cluster.DisposeAsync();
}

public sealed class FormattedServiceTests(FormattedNodes nodes) : IClassFixture<FormattedNodes>
{
    private static readonly Item Tea = new(
        "tea, 250 g", 4.20m, Unit.Piece, new DateTime(2026, 12, 21, 4, 5, 6, DateTimeKind.Utc), ["green", "größer"], null);

    private readonly IMesh[] _meshes = [.. nodes.Cluster.Nodes.Select(node => node.Services.GetRequiredService<IMesh>())];
    private readonly string _key = $"key-{Guid.NewGuid()}";

    /// <summary>The same methods as MessagePack, as JSON, and as JSON to the service that has MessagePack, too.</summary>
    public static TheoryData<Type> Contracts => [typeof(IPackedStock), typeof(IPlainStock), typeof(IPackedStockInJson)];

    [Theory]
    [MemberData(nameof(Contracts))]
    public async Task ValuesComeBackAsTheyWere(Type contract)
    {
        for (var i = 0; i < 2; i++)
        {
            var kept = await Stock(contract, i).Put(Tea, 3);

            Assert.Equal(Tea with { Tags = kept.Tags }, kept);
            Assert.Equal(Tea.Tags, kept.Tags);
            Assert.Equal(Tea.Since.Kind, kept.Since.Kind);
            Assert.Equal(3 * (i + 1), await Stock(contract, i).Count());
        }

        await Stock(contract, 0).Clear();
        Assert.Equal(0, await Stock(contract, 1).Count());
    }

    [Theory]
    [MemberData(nameof(Contracts))]
    public async Task ErrorsComeBackWithCodeAndText(Type contract)
    {
        for (var i = 0; i < 2; i++)
        {
            var refused = await Assert.ThrowsAsync<MeshException>(() => Stock(contract, i).Put(Tea, 0).AsTask());
            Assert.Equal(("bad-count", "The count is 0; 1 or more is wanted."), (refused.Code, refused.Message));

            var failed = await Assert.ThrowsAsync<MeshException>(() => Stock(contract, i).Put(Tea, -1).AsTask());
            Assert.Equal("handler-threw", failed.Code);

            var missing = await Assert.ThrowsAsync<MeshException>(() => Stock(contract, i).Put(null!, 1).AsTask());
            Assert.Equal("bad-arguments", missing.Code);
            Mentions.All(missing.Message, "item is null", "type Item");
        }
    }

    [Theory]
    [MemberData(nameof(Contracts))]
    public async Task StreamsComeInTheirOrder(Type contract)
    {
        for (var i = 0; i < 2; i++)
        {
            var next = 0;
            await foreach (var item in Stock(contract, i).List(2_500))
            {
                Assert.Equal($"{next++}", item.Name);
            }

            Assert.Equal(2_500, next);
        }
    }

    [Fact]
    public async Task AServiceThatDoesNotKnowTheFormatSaysSo()
    {
        for (var i = 0; i < 2; i++)
        {
            var error = await Assert.ThrowsAsync<MeshException>(() => _meshes[i].Get<IPlainStockAsPacked>(_key).Put(Tea, 1).AsTask());

            Assert.Equal(("unknown-method", Outcome.Rejected), (error.Code, error.Outcome));
            Assert.Contains("the caller uses the format 'messagepack', but this node accepts only JSON.", error.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task MembersAndParametersMayBeAddedAndRemoved()
    {
        for (var i = 0; i < 2; i++)
        {
            var kept = await _meshes[i].Get<INewerStock>(_key).Put(new NewerItem { Name = "tea", Price = 2, Origin = "Assam" });

            Assert.Equal(("tea", 2, "unknown"), (kept.Name, kept.Price, kept.Origin));
            Assert.Equal(i + 1, await Stock(typeof(IPackedStock), i).Count());
        }
    }

    [Fact]
    public async Task Call_UnknownArgumentDiffersFromItsDefault_IsRejected()
    {
        for (var i = 0; i < 2; i++)
        {
            var stock = _meshes[i].Get<INewerStock>(_key);

            var error = await Assert.ThrowsAsync<MeshException>(() => stock.Put(new NewerItem(), note: "fragile").AsTask());

            Assert.Equal((Reason.UnknownMethod, 0), (error.Reason, await Stock(typeof(IPackedStock), i).Count()));
        }
    }

    [Fact]
    public async Task AReplyThatIsNoResultOfTheContractIsNotMisread()
    {
        var error = await Assert.ThrowsAsync<MeshException>(() => _meshes[0].Get<IOtherStock>(_key).Count().AsTask());

        Assert.Equal("unreadable-reply", error.Code);
    }

    [Fact]
    public async Task BytesThatAreNoArgumentsAreRefused()
    {
        byte[] payload = [.. TypedCall.ToHead("put", new MeshMessagePackAttribute()), 4, 0, 0, 0, .. "item"u8, 1, 0, 0, 0, 7];

        var reply = TypedReply.From(await nodes.Cluster[0].Client.SendAsync("packed-stock", _key, payload));
        Assert.Equal("bad-arguments", reply.Code);
        Mentions.All(reply.Text, "item cannot be read", "type Item");

        reply = TypedReply.From(await nodes.Cluster[0].Client.SendAsync("packed-stock", _key, payload.AsMemory()[..^1]));
        Mentions.All(reply.Text, "middle of a value", "put", "item (Item)");
    }

    private IStock Stock(Type contract, int node) =>
        contract == typeof(IPackedStock) ? _meshes[node].Get<IPackedStock>(_key)
        : contract == typeof(IPlainStock) ? _meshes[node].Get<IPlainStock>(_key)
        : _meshes[node].Get<IPackedStockInJson>(_key);

    public interface IStock
    {
        ValueTask<Item> Put(Item item, int count = 1);

        [ReadOnly]
        ValueTask<int> Count();

        Task Clear();

        [ReadOnly]
        IAsyncEnumerable<Item> List(int count);
    }

    [MeshService("packed-stock")]
    [MeshMessagePack]
    public interface IPackedStock : IStock;

    [MeshService("packed-stock")]
    public interface IPackedStockInJson : IStock;

    [MeshService("plain-stock")]
    public interface IPlainStock : IStock;

    [MeshService("plain-stock")]
    [MeshMessagePack]
    public interface IPlainStockAsPacked : IStock;

    /// <summary>The same service as a caller with other versions of its types knows it.</summary>
    [MeshService("packed-stock")]
    [MeshMessagePack]
    public interface INewerStock
    {
        ValueTask<NewerItem> Put(NewerItem item, string? note = null);
    }

    /// <summary>The same service as a caller with a wrong contract knows it.</summary>
    [MeshService("packed-stock")]
    [MeshMessagePack]
    public interface IOtherStock
    {
        [ReadOnly]
        ValueTask<Item> Count();
    }

    public enum Unit
    {
        Gram,
        Piece,
    }

    public sealed record Item(string Name, decimal Price, Unit Unit, DateTime Since, ImmutableList<string>? Tags, Item? Instead);

    /// <summary>Without most members of <see cref="Item"/>, and with another.</summary>
    public sealed record NewerItem
    {
        public string Name { get; init; } = "";

        public decimal Price { get; init; }

        public string Origin { get; init; } = "unknown";
    }

    public sealed record Shelf
    {
        public int Count { get; init; }
    }

    internal sealed class StockService(IState<Shelf> state) : IPackedStock, IPlainStock
    {
        public ValueTask<Item> Put(Item item, int count)
        {
            state.Value = new() { Count = state.Value.Count + count };
            return count switch
            {
                0 => throw MeshException.Refused("bad-count", "The count is 0; 1 or more is wanted."),
                < 0 => throw new TimeoutException("as asked"),
                _ => new(item),
            };
        }

        public ValueTask<int> Count() => new(state.Value.Count);

        public Task Clear()
        {
            state.Clear();
            return Task.CompletedTask;
        }

        public async IAsyncEnumerable<Item> List(int count)
        {
            for (var i = 0; i < count; i++)
            {
                yield return new($"{i}", i, Unit.Gram, default, null, null);
            }

            await Task.CompletedTask;
        }
    }
}
