using Mesh.Configuration;
using Mesh.Keys;
using Mesh.Routing;
using Mesh.Telemetry;

namespace Mesh.Background;

/// <summary>Notifies a key of its messages by an ordinary request, which goes to the owner of the key.</summary>
internal sealed class MailboxNotifier(RequestRouter router, RequestLimits limits, NodeContext node)
{
    /// <summary>How long to wait for a key that was notified. A key that takes longer continues its work.</summary>
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(2);

    private readonly RequestOptions _options = new()
    {
        Deadline = Deadline < limits.MaxDeadline ? Deadline : limits.MaxDeadline,
        Idempotent = true,
        IsReadOnly = true,
        IsSystemRequest = true,
        IsForOwner = true,
    };

    /// <param name="payload">One of the <see cref="KeyCalls"/>.</param>
    /// <param name="onDelayed">Awaited if the key replies that it cannot check its mailbox soon.</param>
    public CheckMailbox Create(ReadOnlyMemory<byte> payload, Func<string, Task>? onDelayed = null) => async key =>
    {
        var result = await router.SendAsync(key.Service, key.Key, payload, _options, CancellationToken.None).ConfigureAwait(false);
        var isDelayed = result.Payload.Span.SequenceEqual(KeyCalls.Delayed.Span);
        if (isDelayed || result.Outcome != Outcome.Replied)
        {
            node.Tracker?.HasStrandedMail = true;
        }

        if (isDelayed && onDelayed is not null)
        {
            await onDelayed(key.Service).ConfigureAwait(false);
        }
    };
}
