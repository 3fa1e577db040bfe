using Akka.Actor;
using Akka.Cluster;
using Mesh.Benchmarks.ClosedLoop;

namespace Mesh.Benchmarks.Contenders.Akka;

/// <summary>A member of an Akka.NET cluster, which sends requests to the workers through one actor.</summary>
/// <param name="system">The member's actor system.</param>
/// <param name="target">The router, or the shard region.</param>
/// <param name="place">The place of this process in the cluster.</param>
/// <param name="targetKnows">Returns how many nodes the target sends to.</param>
internal class AkkaNode(
    ActorSystem system, IActorRef target, ContenderPlace place, Func<IActorRef, Task<int>> targetKnows) : IContenderNode
{
    private readonly Cluster _cluster = Cluster.Get(system);

    /// <summary>The router, or the shard region.</summary>
    internal IActorRef Target => target;

    /// <inheritdoc/>
    public async Task ReadyAsync(CancellationToken cancellation)
    {
        await Probes.UntilAsync(SeesAllAsync, cancellation);
        await Probes.AnsweredAsync(this, place, cancellation);
    }

    /// <inheritdoc/>
    public virtual async ValueTask<bool> EchoAsync(string key, byte[] payload) => IsAnswer(await SendAsync(key, payload));

    /// <inheritdoc/>
    public virtual Task<LoopCount> LoopAsync(Loop loop) => loop.RunAsync(SendAsync, IsAnswer);

    /// <inheritdoc/>
    public async ValueTask DisposeAsync() => await system.Terminate();

    /// <summary>Sends one request.</summary>
    protected ValueTask<TReply> AskAsync<TReply>(object request) => new(target.Ask<TReply>(request, place.Timeout));

    private ValueTask<EchoReply> SendAsync(string key, byte[] payload) => AskAsync<EchoReply>(new EchoRequest(key, payload));

    private static bool IsAnswer(EchoReply reply) => reply.Payload.Length == Workload.PayloadBytes;

    private async Task<bool> SeesAllAsync()
    {
        try
        {
            return _cluster.State.Members.Count(IsWorkerUp) == place.Nodes && await targetKnows(target) == place.Nodes;
        }
        catch (AskTimeoutException)
        {
            return false; // it is still starting
        }
    }

    private static bool IsWorkerUp(Member member) =>
        member.Status is MemberStatus.Up && member.HasRole(AkkaSettings.Role);
}
