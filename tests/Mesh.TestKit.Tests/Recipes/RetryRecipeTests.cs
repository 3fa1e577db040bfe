using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Recipes;

/// <summary>Runs the examples of the guide on errors and retries.</summary>
public sealed class RetryRecipeTests(ITestOutputHelper output) : IAsyncLifetime
{
    private readonly ObservedCluster _node = new(output);

    private MeshTestCluster Cluster => _node.Cluster;

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _node.StopAsync();

    [Fact]
    public async Task RetryLoop_FirstReplyIsLost_TakesTheStockOnce()
    {
        await _node.StartAsync(builder => builder.AddService<IStock, StockService>().AddOutgoingFilter<LoseFirstReply>());
        var (mesh, cancellation) = (Cluster.Nodes[0].Services.GetRequiredService<IMesh>(), CancellationToken.None);

        // recipe: docs/guides/errors-and-retries.md
        var options = new RequestOptions { RequestId = "order-7-tea", Deadline = TimeSpan.FromSeconds(10) };
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                await mesh.Get<IStock>("tea", options).Take(2, cancellation);
                break;
            }
            catch (MeshException error) when (error.Code == "out-of-stock")
            {
                Console.WriteLine(error.Message);
                break;
            }
            catch (MeshException error)
                when (attempt < 3 && (error.Outcome is Outcome.Unknown or Outcome.Unreachable || error.RetryAfter is not null))
            {
                await Task.Delay(error.RetryAfter ?? TimeSpan.FromSeconds(1), cancellation);
            }
        }
        // end recipe

        Assert.Equal(2, _node.Calls.Received.Count);
        var stock = mesh.Get<IStock>("tea");
        Assert.Equal("bad-count", (await Assert.ThrowsAsync<MeshException>(async () => await stock.Take(-5))).Code);
        await stock.Take(98);
        Assert.Equal("out-of-stock", (await Assert.ThrowsAsync<MeshException>(async () => await stock.Take(1))).Code);
    }

    [Fact]
    public async Task Receipt_MessageIsRetried_KeepsItsIdempotencyKey()
    {
        await _node.StartAsync(
            mesh => mesh.AddService<IReceipts, ReceiptService>(), services => services.AddSingleton<IReceiptMailer, FailingMailer>());

        await SendAsync(expectedAttempts: 2);
        await SendAsync(expectedAttempts: 3);

        var keys = _node.Calls.Received.ToArray();
        Assert.Equal(keys[0], keys[1]);
        Assert.NotEqual(keys[0], keys[2]);

        async Task SendAsync(int expectedAttempts)
        {
            await Cluster.SendAsync(messages => messages.To<IReceipts>("anna").Send(receipts => receipts.Send("anna@example.com")));
            await _node.AdvanceUntilAsync(() => _node.Calls.Received.Count >= expectedAttempts, TimeSpan.FromSeconds(1));
        }
    }

    internal sealed class LoseFirstReply(Calls calls) : IMeshFilter
    {
        public async ValueTask InvokeAsync(MeshCall call, MeshCallDelegate next)
        {
            await next(call);
            await calls.Record("reply");
            if (calls.Received.Count == 1)
            {
                throw new MeshException("connection-lost", "The reply was lost.", Outcome.Unknown, Reason.ConnectionLost);
            }
        }
    }

    internal sealed class FailingMailer(Calls calls) : IReceiptMailer
    {
        public Task SendAsync(string address, string idempotencyKey, CancellationToken cancellationToken)
        {
            calls.Received.Enqueue(idempotencyKey);
            return calls.Received.Count == 1 ? throw new IOException("The first answer was lost.") : Task.CompletedTask;
        }
    }

    // recipe: docs/guides/errors-and-retries.md
    [MeshService("stock")]
    public interface IStock
    {
        ValueTask Take(int count, CancellationToken cancellation = default);
    }

    public sealed record Stock
    {
        public int Available { get; init; } = 100;
    }

    public sealed class StockService(IState<Stock> state) : IStock
    {
        public ValueTask Take(int count, CancellationToken cancellation)
        {
            if (count < 1)
            {
                throw MeshException.Refused("bad-count", $"The count must be at least 1, but is {count}.");
            }

            if (count > state.Value.Available)
            {
                throw MeshException.Refused("out-of-stock", $"Cannot take {count} items: only {state.Value.Available} are available.");
            }

            state.Value = new() { Available = state.Value.Available - count };
            return default;
        }
    }
    // end recipe

    // recipe: docs/guides/errors-and-retries.md
    [MeshService("receipts")]
    public interface IReceipts
    {
        [MeshInternal]
        ValueTask Send(string address, CancellationToken cancellationToken = default);
    }

    public interface IReceiptMailer
    {
        Task SendAsync(string address, string idempotencyKey, CancellationToken cancellationToken);
    }

    public sealed record SentReceipts
    {
        public int Count { get; init; }
    }

    public sealed class ReceiptService(IState<SentReceipts> state, IMeshOperation operation, IReceiptMailer mailer) : IReceipts
    {
        public async ValueTask Send(string address, CancellationToken cancellationToken)
        {
            await mailer.SendAsync(address, idempotencyKey: operation.Id!, cancellationToken);
            state.Value = new() { Count = state.Value.Count + 1 };
        }
    }
    // end recipe
}
