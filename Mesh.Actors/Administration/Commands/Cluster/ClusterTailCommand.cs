using System.Runtime.CompilerServices;
using Akka.Actor;
using Mesh.Inspection;
using Mesh.Primitives;
using Mesh.Telemetry;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Administration;

/// <summary><c>cluster tail</c>: lists the members, then follows their changes.</summary>
internal static class ClusterTailCommand
{
    private const int MaxWaiting = 1_000;

    private static int _count;

    public static CommandDefinition Definition { get; } = new(
        "tail",
        "Lists the members, and then prints each membership change until you press Ctrl+C.",
        [],
        context => Run(context, context.Cancellation))
    { Role = PbmRole.Viewer, Streams = true };

    private static async IAsyncEnumerable<Output> Run(
        CommandContext context, [EnumeratorCancellation] CancellationToken cancellation)
    {
        var system = context.Services.GetRequiredService<ActorSystem>();
        var clock = context.Services.GetRequiredService<TimeProvider>();
        var feed = new Feed<MemberEvent>(MaxWaiting);
        var watch = system.ActorOf(
            ActorProps.Create(() => new MemberFeedActor(feed, clock)), $"pbm-cluster-tail-{Interlocked.Increment(ref _count)}");
        try
        {
            await foreach (var output in feed.ReadAllAsync(change => change.ToOutput(), cancellation))
            {
                yield return output;
            }
        }
        finally
        {
            system.Stop(watch);
        }
    }
}
