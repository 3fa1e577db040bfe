using Akka.Actor;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Samples.AccessLog;

/// <summary>Sends requests to the routing actor of this process, which is a cluster member, as any local actor would.</summary>
internal sealed class RouterTransport(MemberNode node) : ITransport
{
    private readonly RoutingActor _router = new(
        node.Services.GetRequiredService<ActorSystem>(),
        node.Services.GetRequiredService<IRequiredActor<MeshRouter>>().ActorRef);

    /// <inheritdoc/>
    public ValueTask<Answer> SendAsync(string client, ReadOnlyMemory<byte> line, CancellationToken cancellation) =>
        _router.AskAsync(new MeshRequest("sessions", client, line), cancellation);

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => node.DisposeAsync();
}
