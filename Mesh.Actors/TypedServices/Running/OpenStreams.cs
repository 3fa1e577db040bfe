using System.Collections.Concurrent;
using Mesh.Contracts;

namespace Mesh.TypedServices;

/// <summary>The streams of a service that callers read from this node.</summary>
/// <remarks>Their number and the time between two parts are limited, so that callers that went away leave nothing behind.</remarks>
/// <param name="node">This node's name.</param>
/// <param name="clock">Measures how long streams wait.</param>
internal sealed class OpenStreams(string node, TimeProvider clock)
{
    /// <summary>How long a stream waits until its caller asks for the next part.</summary>
    public static readonly TimeSpan MaxIdle = TimeSpan.FromMinutes(1);

    private const int MaxStreams = 10_000;

    private readonly ConcurrentDictionary<string, OpenStream> _streams = new(); // those that wait for their callers

    /// <summary>Whether there are too many for another.</summary>
    public bool IsFull => _streams.Count >= MaxStreams;

    /// <summary>Gives a new stream its id, and reads its first part.</summary>
    /// <param name="stream">The stream.</param>
    /// <param name="maxWait">See <see cref="OpenStream.ReadAsync"/>.</param>
    /// <param name="cancellation">Ends the stream.</param>
    public ValueTask<Reply> BeginAsync(OpenStream stream, TimeSpan maxWait, CancellationToken cancellation)
    {
        stream.Id = StreamRequest.NewId(node);
        return ReadAsync(stream, maxWait, cancellation);
    }

    /// <summary>Reads the next part of a stream that waits, or ends it.</summary>
    /// <param name="next">Which one.</param>
    /// <param name="maxWait">See <see cref="OpenStream.ReadAsync"/>.</param>
    /// <param name="cancellation">Ends the stream.</param>
    public async ValueTask<Reply> ContinueAsync(StreamRequest next, TimeSpan maxWait, CancellationToken cancellation)
    {
        if (!_streams.TryRemove(next.Id, out var stream))
        {
            return next.IsStop ? Reply.Empty : Reply.Unprocessable(ErrorText.Join(
                "stream-lost", "the stream is not here: its node has ended, its key has moved, or nobody read it for a minute."));
        }

        stream.Expiry?.Dispose();
        if (next.IsStop)
        {
            await stream.CloseAsync().ConfigureAwait(false);
            return Reply.Empty;
        }

        return await ReadAsync(stream, maxWait, cancellation).ConfigureAwait(false);
    }

    /// <summary>Reads the next part of a stream that nobody else reads.</summary>
    private async ValueTask<Reply> ReadAsync(OpenStream stream, TimeSpan maxWait, CancellationToken cancellation)
    {
        var goesOn = false;
        try
        {
            var page = await stream.ReadAsync(maxWait, cancellation).ConfigureAwait(false);
            goesOn = !stream.HasEnded;
            return Reply.With(page);
        }
        catch (MeshException refusal) when (refusal.IsRefusal)
        {
            return refusal.ToReply();
        }
        finally
        {
            if (goesOn)
            {
                stream.Expiry = clock.CreateTimer(Expire, stream, MaxIdle, Timeout.InfiniteTimeSpan);
                _streams[stream.Id] = stream;
            }
            else
            {
                _ = stream.CloseAsync(); // the method may take its time
            }
        }
    }

    private void Expire(object? stream)
    {
        if (_streams.TryRemove(((OpenStream)stream!).Id, out var idle))
        {
            _ = idle.CloseAsync();
        }
    }
}
