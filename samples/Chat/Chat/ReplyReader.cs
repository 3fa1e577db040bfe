using Mesh;

namespace Chat;

/// <summary>Follows one reply on the client. After a lost connection, call <see cref="ReadAsync"/> again to continue.</summary>
public sealed class ReplyReader(IMesh mesh, string conversation, long reply)
{
    private long _lastEvent;
    private bool _hasGap;

    /// <summary>The text of the tokens so far. After a gap, it stops growing unless the reply starts again.</summary>
    public string Draft { get; private set; } = "";

    /// <summary>Reports each token, and returns the stored reply.</summary>
    public async Task<string> ReadAsync(Action<TokenWritten> onToken, CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        string? stored = null;
        var options = new TopicListenOptions { After = _lastEvent, OnMissed = OnMissedAsync };
        try
        {
            await foreach (var received in mesh.Listen<ReplyProgress>(conversation, options, stop.Token))
            {
                _lastEvent = received.Number;
                if (received.Value is TokenWritten token && token.Reply == reply && TryAppend(token))
                {
                    onToken(token);
                }
                else if (received.Value == new ReplyStored(reply))
                {
                    await LoadAsync();
                }

                stop.Token.ThrowIfCancellationRequested();
            }
        }
        catch (OperationCanceledException) when (stored is not null)
        {
            // The reply is complete.
        }

        return stored ?? throw new OperationCanceledException("The application has stopped.");

        // The missed events may include ReplyStored.
        ValueTask OnMissedAsync(MissedEvents missed)
        {
            (_lastEvent, _hasGap) = (missed.After, true);
            return LoadAsync();
        }

        async ValueTask LoadAsync()
        {
            stored = await mesh.Get<IConversation>(conversation).GetText(reply);
            if (stored is not null)
            {
                await stop.CancelAsync();
            }
        }
    }

    private bool TryAppend(TokenWritten token)
    {
        if (token.Offset == 0)
        {
            (Draft, _hasGap) = ("", false);
        }

        if (_hasGap)
        {
            return false;
        }

        Draft += token.Text;
        return true;
    }
}
