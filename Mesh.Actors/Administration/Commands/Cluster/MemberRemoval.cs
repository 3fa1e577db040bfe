using Akka.Actor;
using Mesh.Inspection;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Administration;

/// <summary>Shared by the commands that take this node out of the cluster.</summary>
internal static class MemberRemoval
{
    /// <summary>Gives the answer time to reach the client; leaving takes longer than this anyway.</summary>
    private static readonly TimeSpan AnswerDelay = TimeSpan.FromMilliseconds(100);

    /// <summary>Makes this node drain, leave the cluster and stop, after a short delay for the answer to the client.</summary>
    public static void Begin(CommandContext context)
    {
        var shutdown = CoordinatedShutdown.Get(context.Services.GetRequiredService<ActorSystem>());
        _ = BeginAsync(shutdown, context.Services.GetRequiredService<TimeProvider>());
    }

    /// <summary>Makes this node drain, leave the cluster and end with an exit code that has it started again, after the same delay.</summary>
    public static void BeginRestart(ManagedNode node, string why) => _ = RestartAsync(node, why);

    private static async Task RestartAsync(ManagedNode node, string why)
    {
        await Task.Delay(AnswerDelay, node.Context.Clock).ConfigureAwait(false);
        node.Restart(why);
    }

    private static async Task BeginAsync(CoordinatedShutdown shutdown, TimeProvider clock)
    {
        await Task.Delay(AnswerDelay, clock).ConfigureAwait(false);
        await shutdown.Run(CoordinatedShutdown.ClusterLeavingReason.Instance).ConfigureAwait(false);
    }
}
