using Mesh.Inspection;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Administration;

/// <summary><c>mesh drain</c>: removes a node from the cluster, and shows the requests that it still has to finish.</summary>
internal static class DrainCommand
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    public static CommandDefinition Definition { get; } = new(
        "drain",
        "Removes a node from the cluster without losing requests. Shows the remaining work until the node leaves.",
        [ArgumentDefinition.Positional("node",
            "the name of the node (default: this node)") with { Mandatory = false, Kind = ValueKinds.Node }],
        Run)
    { Streams = true };

    private static IAsyncEnumerable<Output> Run(CommandContext context)
    {
        var self = context.Services.GetRequiredService<IMeshState>().NodeName;
        var node = context.Arguments.Value("node") ?? self;
        var risk = DrainRisk.Of(context.Services, node);
        return node == self ? DrainSelf(context, risk) : DrainPeer(context, self, node, risk);
    }

    private static async IAsyncEnumerable<Output> DrainSelf(CommandContext context, string? risk)
    {
        var drain = context.Services.GetRequiredService<ManagedNode>().Drain;
        try
        {
            var run = drain.RunAsync($"requested by pbm ({context.Client})");
            var shown = drain.RemainingWork;
            yield return $"Draining. In progress: {shown}.";
            if (risk is not null)
            {
                yield return risk;
            }

            while (!run.IsCompleted)
            {
                await Task.WhenAny(run, Task.Delay(PollInterval, context.Cancellation));
                context.Cancellation.ThrowIfCancellationRequested();
                if (!run.IsCompleted && drain.RemainingWork is var remaining && remaining != shown)
                {
                    shown = remaining;
                    yield return $"In progress: {remaining}.";
                }
            }

            yield return $"Drained. In progress: {drain.RemainingWork}. This node is leaving the cluster.";
        }
        finally
        {
            MemberRemoval.Begin(context); // even if the client is gone: a drain can't be undone
        }
    }

    private static async IAsyncEnumerable<Output> DrainPeer(CommandContext context, string self, string node, string? risk)
    {
        var queryClient = context.Services.GetRequiredService<INodeQueryClient>();
        var clock = context.Services.GetRequiredService<TimeProvider>();
        if (!queryClient.Nodes.Contains(node))
        {
            throw new CommandFailedException($"NODE is {node}; it must be one of {string.Join(", ", queryClient.Nodes)}.");
        }

        var state = context.Services.GetRequiredService<IMeshState>();
        var watch = new DrainWatch(state.View, node);
        var answer = await AskAsync(begin: true);
        var status = answer.Value ?? throw new CommandFailedException(
            $"{node} did not confirm that it is draining: {answer.Fault?.TrimEnd('.')}. "
            + "The drain may have started anyway. It is safe to repeat this command.");
        yield return $"Draining {node}. In progress: {status.UnderWay}.";
        if (risk is not null)
        {
            yield return risk;
        }

        while (!status.Done)
        {
            await Task.Delay(PollInterval, clock, context.Cancellation);
            watch.Observe(state.View);
            answer = await AskAsync(begin: false);
            watch.Observe(state.View);
            if (watch.HasDied)
            {
                throw new CommandFailedException(
                    $"{node} was marked as down before it finished draining. Last known work in progress: {status.UnderWay}.");
            }

            if (watch.IsReplaced)
            {
                break; // it has left, and the answer is that of its successor
            }

            if (answer.Value is { Done: false } reply && reply.UnderWay != status.UnderWay)
            {
                yield return $"In progress: {reply.UnderWay}.";
            }
            else if (answer.Value is null && queryClient.Nodes.Contains(node))
            {
                yield return $"Failed to get the status of {node}: {answer.Fault}";
            }
            else if (answer.Value is null)
            {
                break; // it has already left
            }

            status = answer.Value ?? status;
        }

        yield return status.Done
            ? $"Drained. In progress: {status.UnderWay}. {node} is leaving the cluster."
            : $"{node} has left the cluster.";

        Task<NodeAnswer<DrainAnswer>> AskAsync(bool begin) =>
            queryClient.AskAsync(
                node, NodeQueryKinds.Drain, new DrainQuery(begin, $"{context.Client} through {self}"), context.Cancellation);
    }
}
