using System.Transactions;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Background;

/// <summary>A key's method sends in a scope that it uses only to read another database, and therefore does not complete.</summary>
public sealed class ScopedSendTests(ITestOutputHelper output) : ClusterTest(output)
{
    [MeshService("audits")]
    public interface IAudits
    {
        Task Check();

        Task Report();
    }

    [Fact]
    public async Task Send_ScopeIsNotCompleted_FailsTheCall()
    {
        await using var cluster = await StartAsync(mesh => mesh.AddService<IAudits, Audits>());

        var failure = await Assert.ThrowsAsync<MeshException>(cluster.Get<IAudits>("1").Check);
        await cluster.WaitUntilIdleAsync();

        Assert.Contains("TransactionScope that was not committed", failure.Message, StringComparison.Ordinal);
        Assert.Empty(Work.Started);
    }

    private sealed class Audits(JobWork work, IMessages messages) : IAudits
    {
        public Task Check()
        {
            using var scope = new TransactionScope(TransactionScopeAsyncFlowOption.Enabled);
            messages.Enqueue<IAudits>(audits => audits.Report());
            return Task.CompletedTask;
        }

        public Task Report()
        {
            work.Started.Enqueue("report");
            return Task.CompletedTask;
        }
    }
}
