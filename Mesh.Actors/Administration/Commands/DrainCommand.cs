using Mesh.Inspection;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Administration;

/// <summary><c>mesh drain</c>: removes a node from the cluster, and shows the requests that it still has to finish.</summary>
internal static class DrainCommand
{
    private static readonly TimeSpan Progress = TimeSpan.FromMilliseconds(500);

    public static CommandDefinition Definition { get; } = new(
        "drain",
        "Takes a node out of the cluster without losing a request: says what still runs, until it leaves.",
        [ArgumentDefinition.Positional("node", "the node's name; this node without it") with { Mandatory = false, Kind = ValueKinds.Node }],
        Run)
    { Streams = true };

    private static IAsyncEnumerable<Output> Run(CommandContext context)
    {
        var own = context.Services.GetRequiredService<IMeshState>().NodeName;
        return context.Arguments.Value("node") is { } node && node != own ? RunThere(context, own, node) : RunHere(context);
    }

    private static async IAsyncEnumerable<Output> RunHere(CommandContext context)
    {
        var drain = context.Services.GetRequiredService<ManagedNode>().Drain;
        try
        {
            var run = drain.RunAsync($"asked by pbm ({context.Client})");
            var shown = drain.Left;
            yield return $"Draining; under way: {shown}.";
            while (!run.IsCompleted)
            {
                await Task.WhenAny(run, Task.Delay(Progress, context.Cancellation));
                context.Cancellation.ThrowIfCancellationRequested();
                if (!run.IsCompleted && drain.Left is var left && left != shown)
                {
                    shown = left;
                    yield return $"Under way: {left}.";
                }
            }

            yield return $"Drained; under way: {drain.Left}. This node leaves the cluster now.";
        }
        finally
        {
            MemberRemoval.Begin(context); // even if the client is gone: a drain can't be undone
        }
    }

    private static async IAsyncEnumerable<Output> RunThere(CommandContext context, string own, string node)
    {
        var queryClient = context.Services.GetRequiredService<INodeQueryClient>();
        var clock = context.Services.GetRequiredService<TimeProvider>();
        if (!queryClient.Nodes.Contains(node))
        {
            throw new CommandFailedException($"NODE is {node}; it must be one of {string.Join(", ", queryClient.Nodes)}.");
        }

        var answer = await AskAsync(begin: true);
        var now = answer.Value ?? throw new CommandFailedException($"{node} does not drain, as far as this node knows: {answer.Fault}");
        yield return $"Draining {node}; under way: {now.UnderWay}.";
        while (!now.Done)
        {
            await Task.Delay(Progress, clock, context.Cancellation);
            answer = await AskAsync(begin: false);
            if (answer.Value is { Done: false } reply && reply.UnderWay != now.UnderWay)
            {
                yield return $"Under way: {reply.UnderWay}.";
            }
            else if (answer.Value is null && queryClient.Nodes.Contains(node))
            {
                yield return $"No word of {node}: {answer.Fault}";
            }
            else if (answer.Value is null)
            {
                break; // it has already left
            }

            now = answer.Value ?? now;
        }

        yield return now.Done
            ? $"Drained; under way: {now.UnderWay}. {node} leaves the cluster now."
            : $"{node} has left the cluster.";

        Task<NodeAnswer<DrainAnswer>> AskAsync(bool begin) =>
            queryClient.AskAsync(node, NodeQueryKinds.Drain, new DrainQuery(begin, $"{context.Client} through {own}"), context.Cancellation);
    }
}
