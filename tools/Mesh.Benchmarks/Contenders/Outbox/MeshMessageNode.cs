using Microsoft.Extensions.Hosting;

namespace Mesh.Benchmarks.Contenders.Outbox;

/// <summary>Sends a message through Mesh, and waits for the handler.</summary>
/// <param name="host">The node.</param>
/// <param name="place">Its place in the cluster.</param>
/// <param name="send">Stores the message for a key of the workload.</param>
internal sealed class MeshMessageNode(IHost host, ContenderPlace place, Func<IServiceProvider, string, OrderPlaced, ValueTask> send)
    : MeshContenderNode(host, place)
{
    private readonly IServiceProvider _services = host.Services;
    private readonly TimeSpan _timeout = place.Timeout;

    /// <inheritdoc/>
    protected override async ValueTask<RequestResult> SendAsync(string key, byte[] payload)
    {
        await PendingMessages.SendAndWaitAsync(message => send(_services, key, message), _timeout);
        return new() { Outcome = Outcome.Replied, Payload = payload };
    }
}
