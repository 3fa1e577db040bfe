using System.Collections.Concurrent;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Workflows.Tests;

/// <summary>Methods that other systems would call on a workflow's class.</summary>
public sealed class IgnoredMemberTests
{
    [MeshService("review")]
    internal interface IReview : IWorkflow<string, string>
    {
        ValueTask Accept(Acceptance acceptance);

        ValueTask Reject(Rejection rejection);
    }

    [Fact]
    public async Task Startup_WithASignalHandlerAndAHook_WarnsOfExactlyThose()
    {
        var log = new ConcurrentQueue<string>();

        await using var cluster = await MeshTestCluster.StartAsync(
            1, new FakeTimeProvider(), mesh => mesh.AddWorkflow<IReview, Review>(), new() { Log = log.Enqueue });

        Assert.Contains(log, line => line.Contains("Review.Accept is ignored", StringComparison.Ordinal));
        Assert.Contains(log, line => line.Contains("Review.OnActivateAsync is ignored", StringComparison.Ordinal));
        Assert.DoesNotContain(log, line => line.Contains("Review.Reject", StringComparison.Ordinal));
    }

    internal sealed record Acceptance;

    internal sealed record Rejection(string Reason);

    internal sealed class Review : IWorkflowDefinition<string, string>
    {
        private string _verdict = "";

        public async Task<string> RunAsync(IWorkflowContext context, string input, CancellationToken cancellationToken)
        {
            Reject(await context.ReceiveAsync<Rejection>("rejection", cancellationToken));
            return _verdict;
        }

        public Task OnActivateAsync()
        {
            _verdict = "open";
            return Task.CompletedTask;
        }

        public ValueTask Accept(Acceptance acceptance)
        {
            _verdict = $"{acceptance}";
            return default;
        }

        public void Reject(Rejection rejection) => _verdict = rejection.Reason;
    }
}
