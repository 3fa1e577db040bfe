using Microsoft.Extensions.Time.Testing;

namespace Mesh.Workflows.Tests;

/// <summary>The result of an instance that has ended before a deployment.</summary>
public sealed class StoredResultTests
{
    [MeshService("quote")]
    internal interface IQuote : IWorkflow<int, Price>;

    [MeshService("quote")]
    internal interface IRenamedQuote : IWorkflow<int, RenamedPrice>;

    [Fact]
    public async Task GetResult_AfterAMemberWasRenamed_FailsInsteadOfReturningZero()
    {
        Action<MeshBuilder> build = mesh => mesh.AddWorkflow<IQuote, Quote>();
        await using var cluster = await MeshTestCluster.StartAsync(1, new FakeTimeProvider(), mesh => build(mesh));
        await cluster.Get<IQuote>("1").StartAsync(4200);
        Assert.Equal(new Price(4200), await cluster.Get<IQuote>("1").GetResultAsync());

        await cluster.StopNode("node1");
        build = mesh => mesh.AddWorkflow<IRenamedQuote, RenamedQuote>();
        await cluster.StartNode();

        var failure = await Assert.ThrowsAsync<MeshException>(() => cluster.Get<IRenamedQuote>("1").GetResultAsync());
        Assert.Equal(Outcome.HandlerFailed, failure.Outcome);
    }

    internal sealed record Price(int Cents);

    internal sealed record RenamedPrice(int Amount);

    internal sealed class Quote : IWorkflowDefinition<int, Price>
    {
        public Task<Price> RunAsync(IWorkflowContext context, int input, CancellationToken cancellationToken) =>
            Task.FromResult(new Price(input));
    }

    internal sealed class RenamedQuote : IWorkflowDefinition<int, RenamedPrice>
    {
        public Task<RenamedPrice> RunAsync(IWorkflowContext context, int input, CancellationToken cancellationToken) =>
            Task.FromResult(new RenamedPrice(input));
    }
}
