using Mesh.Contracts;
using Mesh.Keys;
using Mesh.Services;
using Mesh.TypedServices;

namespace Mesh.Hosting;

/// <summary>Lets the actor of a key handle its requests with the key's state.</summary>
/// <param name="actor">The actor.</param>
/// <param name="maxReplyBytes">The maximum size of a reply. A larger reply fails the request, so its changes are discarded.</param>
internal sealed class ActorRequests(ActorKey actor, int maxReplyBytes) : IKeyRequests
{
    /// <inheritdoc/>
    public ServiceClass? Class => null;

    /// <inheritdoc/>
    public RequestKind Classify(ReadOnlySpan<byte> payload) => RequestKind.Call;

    /// <inheritdoc/>
    public ValueTask<Reply> HandleAsync(in Request request, KeyState? state, CancellationToken cancellation) =>
        RunAsync(request, state!, cancellation);

    /// <inheritdoc/>
    public Task StopAsync(Deactivate order) => actor.StopAsync(order);

    private async ValueTask<Reply> RunAsync(Request request, KeyState state, CancellationToken cancellationToken)
    {
        if (HotReloadGuard.Shared.ChangedType is { } changedType)
        {
            return Reply.Unprocessable(ErrorText.Join("restart-required", HotReloadGuard.DescribeRefusal(changedType)));
        }

        var changes = state.Begin(isReadOnly: false);
        try
        {
            var reply = await actor.AskAsync(request, changes, cancellationToken).ConfigureAwait(false);
            if (reply.Reason == Reason.None && reply.Payload.Length <= maxReplyBytes)
            {
                cancellationToken.ThrowIfCancellationRequested(); // the actor may have ignored the token, but its caller got no reply
                changes.Accept();
            }

            return reply;
        }
        catch (IncompatibleStateException exception)
        {
            return exception.Answer;
        }
        finally
        {
            changes.End();
        }
    }
}
