using System.Collections.Concurrent;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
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
    public async Task Startup_WithASignalHandlerAndARegistrationByType_OnlyWarnsOfTheHandler()
    {
        var log = new ConcurrentQueue<string>();

        await using var cluster = await MeshTestCluster.StartAsync(
            1, new FakeTimeProvider(), mesh => mesh.AddWorkflow<IReview, Review>(), new() { Log = log.Enqueue, Services = all => all.AddScoped<Review>() });

        Assert.Contains(log, line => line.Contains("Review.Accept is ignored", StringComparison.Ordinal));
        Assert.DoesNotContain(log, line => line.Contains("Review.Reject", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Startup_WithAHookAnAttributeAHandlerAndAFactory_FailsWithEachRemedy()
    {
        var error = await Assert.ThrowsAsync<MeshConfigurationException>(() => MeshTestCluster.StartAsync(
            1, new FakeTimeProvider(), mesh => mesh.AddWorkflow<IReview, Ported>(), new() { Services = all => all.AddScoped(_ => new Ported()) }));

        Mentions.All(error.Message, "StepOptions", "OnActivateAsync into RunAsync", "Remove IFailedMessageHandler", "workflow's dependencies");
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

        public ValueTask Accept(Acceptance acceptance)
        {
            _verdict = $"{acceptance}";
            return default;
        }

        public void Reject(Rejection rejection) => _verdict = rejection.Reason;
    }

    internal sealed class Ported : IWorkflowDefinition<string, string>, IFailedMessageHandler
    {
        private string _verdict = "";

        [MessageOptions(MaxAttempts = 1)]
        public Task<string> RunAsync(IWorkflowContext context, string input, CancellationToken cancellationToken) => Task.FromResult(_verdict);

        public Task OnActivateAsync()
        {
            _verdict = "open";
            return Task.CompletedTask;
        }

        public ValueTask<bool> TryHandleAsync(FailedMessage failed, CancellationToken cancellationToken) => new(true);
    }
}
