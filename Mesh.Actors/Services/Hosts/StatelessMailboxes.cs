using System.Globalization;
using Mesh.Contracts;
using Mesh.Membership;

namespace Mesh.Services;

/// <summary>
/// The keys that run the stored messages of a stateless service. Each key has one owner, like the key of a stateful service. Calls bypass
/// these keys, so calls still run concurrently and on any node.
/// </summary>
/// <param name="host">Hosts the keys, under the service's own name.</param>
/// <param name="isSystemCall">Recognizes the payloads that are meant for a stored key, such as the notification of a message.</param>
/// <param name="jobNotice">The payload that announces a job.</param>
internal sealed class StatelessMailboxes(KeyedHost host, Func<ReadOnlyMemory<byte>, bool> isSystemCall, ReadOnlyMemory<byte> jobNotice)
{
    public KeyedHost Host => host;

    /// <summary>The name under which nodes gossip about the handover of these keys. This is a wire format.</summary>
    /// <remarks>Under the service's own name, nodes without mailboxes would take a handover for a disagreement about the ring.</remarks>
    public string HandoverName { get; } =
        string.Create(CultureInfo.InvariantCulture, $"mesh-mail-{Ring.PositionOf(host.Definition.Name):x16}");

    public bool Takes(in IncomingRequest request) => isSystemCall(request.Payload) && request.Metadata is not { IsExternal: true };

    public void Accept(in IncomingRequest request)
    {
        if (request.Payload.Span.SequenceEqual(jobNotice.Span) && host.Background.Workers is { IsEnabled: true } workers)
        {
            workers.OnEnqueued();
            request.Answer(AttemptReply.Replied(ReadOnlyMemory<byte>.Empty));
        }
        else
        {
            host.Accept(request);
        }
    }
}
