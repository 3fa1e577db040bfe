using System.Collections.Concurrent;
using System.Transactions;
using Mesh.TestKit.Tests.Background;
using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests;

/// <summary>Synchronous code calls a service on its own node inside a <see cref="TransactionScope"/>.</summary>
public sealed class CallersTransactionTests(ITestOutputHelper output) : ClusterTest(output)
{
    public enum Scope
    {
        OfThread,
        Completed,
        BehindSuppression,
        Flowing,
    }

    [MeshService("teller")]
    public interface ITeller
    {
        ValueTask Write();

        [ReadOnly]
        ValueTask Read();
    }

    [Fact]
    public async Task Method_EnqueuesAJobAndTheCallerRollsBack_TheJobRuns()
    {
        await using var cluster = await StartAsync(mesh => mesh.AddService<IErrands, ErrandsService>());
        var mesh = cluster.Nodes[0].Services.GetRequiredService<IMesh>();
        Work.Run = (job, _) =>
        {
            Work.Started.Enqueue(job);
            return job == "report" ? mesh.EnqueueAsync<IErrands>(errands => errands.Run("mail"), CancellationToken.None).AsTask() : Task.CompletedTask;
        };

        await RunInScopeAsync(Scope.OfThread, () => mesh.Get<IErrands>("a").Run("report").AsTask());
        await cluster.WaitUntilIdleAsync();

        Assert.Equal(["report", "mail"], Work.Started);
    }

    [Theory]
    [InlineData(Scope.OfThread)]
    [InlineData(Scope.Completed)]
    [InlineData(Scope.BehindSuppression)]
    [InlineData(Scope.Flowing)]
    public async Task ReceivingCode_CallerHasAScope_SeesNoTransaction(Scope scope)
    {
        await using var cluster = await StartAsync(mesh => mesh
            .AddService<IErrands, ErrandsService>()
            .AddService<ITeller, Teller>()
            .AddService<Handler>("handler")
            .AddService<Actor>("actor")
            .AddFilter<Filter>());
        var (mesh, client) = (cluster.Nodes[0].Services.GetRequiredService<IMesh>(), cluster.Nodes[0].Services.GetRequiredService<MeshClient>());
        var seen = new ConcurrentQueue<string>();
        Work.Run = (place, _) =>
        {
            seen.Enqueue(Transaction.Current is null ? place : $"{place} in a transaction");
            return Task.CompletedTask;
        };

        // Only a key that is already active can run on its caller's thread.
        for (var round = 0; round < 2; round++)
        {
            await RunInScopeAsync(scope, () => mesh.Get<IErrands>("a").Run("stateless").AsTask());
            await RunInScopeAsync(scope, () => mesh.Get<ITeller>("a").Write().AsTask());
            await RunInScopeAsync(scope, () => mesh.Get<ITeller>("a").Read().AsTask());
            await RunInScopeAsync(scope, async () => await mesh.Query<ITeller, FinishedJobs>().CountAsync());
            await RunInScopeAsync(scope, () => client.SendAsync("handler", "a", default).AsTask());
            await RunInScopeAsync(scope, () => client.SendAsync("actor", "a", default).AsTask());
        }

        Assert.Equal(["actor", "filter", "handler", "hook", "read", "stateless", "write"], seen.Distinct().Order(StringComparer.Ordinal));
    }

    private static Task RunInScopeAsync(Scope kind, Func<Task> call) => Task.Run(() =>
    {
        using var scope = kind == Scope.Flowing ? new TransactionScope(TransactionScopeAsyncFlowOption.Enabled) : new TransactionScope();
        using var inner = kind == Scope.BehindSuppression
            ? new TransactionScope(TransactionScopeOption.Suppress, TransactionScopeAsyncFlowOption.Enabled)
            : null;
        if (kind == Scope.Completed)
        {
            scope.Complete();
        }

        call().GetAwaiter().GetResult();
    });

    internal sealed class Teller(IState<FinishedJobs> state, JobWork work) : ITeller, IKeyLifecycle
    {
        public ValueTask OnActivatedAsync(CancellationToken cancellationToken) => new(work.Run("hook", cancellationToken));

        public ValueTask Write()
        {
            state.Value = new() { Names = state.Value.Names.Add("write") };
            return new(work.Run("write", default));
        }

        public ValueTask Read() => new(work.Run("read", default));
    }

    internal sealed class Filter(JobWork work) : IMeshFilter
    {
        public async ValueTask InvokeAsync(MeshCall call, MeshCallDelegate next)
        {
            await work.Run("filter", default);
            await next(call);
        }
    }

    internal sealed class Handler(JobWork work) : IServiceHandler
    {
        public async ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellationToken)
        {
            await work.Run("handler", cancellationToken);
            return Reply.Empty;
        }
    }

    internal sealed class Actor(JobWork work) : KeyedActor
    {
        protected override async ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellationToken)
        {
            await work.Run("actor", cancellationToken);
            return Reply.Empty;
        }
    }
}
