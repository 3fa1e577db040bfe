using System.Collections.Concurrent;
using System.Runtime.ExceptionServices;
using Mesh.Contracts;
using Mesh.Routing;
using Mesh.TypedServices;

namespace Mesh.Keys;

/// <summary>The streams of a service that callers read from this node.</summary>
/// <remarks>The number of streams and the time between two pages are limited, so that abandoned streams do not leak.</remarks>
/// <param name="node">This node's name.</param>
/// <param name="clock">Measures how long streams wait.</param>
internal sealed class OpenStreams(string node, TimeProvider clock)
{
    /// <summary>How long a stream waits until its caller asks for the next page.</summary>
    public static readonly TimeSpan MaxIdle = TimeSpan.FromMinutes(1);

    /// <summary>Beyond <see cref="MaxStreams"/>, a caller can open a stream only while it has fewer than this many.</summary>
    public const int GuaranteedPerCaller = 10;

    private const int DefaultMaxStreams = 10_000;

    private readonly ConcurrentDictionary<string, (string Id, OpenStream Stream)> _streams = new(); // the waiting streams

    /// <summary>How many streams any callers can open. A tenth as many are reserved in addition for callers with few streams.</summary>
    public int MaxStreams { get; init; } = DefaultMaxStreams;

    /// <summary>Whether a caller cannot open another stream. The reserve keeps one caller from locking all other callers out.</summary>
    /// <param name="caller">See <see cref="RequestContext.Identity"/>.</param>
    public bool IsFullFor(Guid caller)
    {
        var count = _streams.Count;
        if (count < MaxStreams)
        {
            return false;
        }

        return count >= MaxStreams + (MaxStreams / 10)
            || _streams.Where(waiting => waiting.Value.Stream.Origin.Caller == caller).Skip(GuaranteedPerCaller - 1).Any();
    }

    /// <summary>Gives a new stream its id, and reads its first page.</summary>
    /// <param name="stream">The stream.</param>
    /// <param name="origin">The call that opened it.</param>
    /// <param name="maxWait">See <see cref="OpenStream.ReadAsync"/>.</param>
    /// <param name="cancellationToken">Ends the stream.</param>
    public ValueTask<Reply> BeginAsync(OpenStream stream, StreamOrigin origin, TimeSpan maxWait, CancellationToken cancellationToken)
    {
        (stream.Id, stream.Origin) = (StreamRequest.NewId(NodeTag.Of(node)), origin);
        return ReadAsync(stream, maxWait, cancellationToken);
    }

    /// <summary>Reads the next page of a waiting stream, or closes the stream.</summary>
    /// <param name="request">The request for the page.</param>
    /// <param name="next">Identifies the stream and the page.</param>
    /// <param name="maxWait">See <see cref="OpenStream.ReadAsync"/>.</param>
    /// <param name="cancellationToken">Ends the stream.</param>
    public async ValueTask<Reply> ContinueAsync(Request request, StreamRequest next, TimeSpan maxWait, CancellationToken cancellationToken)
    {
        if (Take(request, next) is not { } stream)
        {
            return next.IsStop ? Reply.Empty : Reply.Unprocessable(ErrorText.Join(
                "stream-lost",
                "the stream is no longer available. The page was already read, the node stopped, the key moved, or the stream was idle "
                + "for a minute. Call the method again to restart the stream."));
        }

        stream.Expiry?.Dispose();
        stream.Origin.Context?.Resume();
        if (next.IsStop)
        {
            await stream.CloseAsync().ConfigureAwait(false);
            return Reply.Empty;
        }

        stream.Id = StreamRequest.After(stream.Id);
        return await ReadAsync(stream, maxWait, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Closes the streams that wait for their callers.</summary>
    public Task CloseAllAsync() => Task.WhenAll(_streams.Where(_streams.TryRemove).Select(waiting => waiting.Value.Stream.CloseAsync()));

    /// <summary>Takes a stream that waits for this request; null if there is none.</summary>
    private OpenStream? Take(in Request request, StreamRequest next)
    {
        var name = StreamRequest.StreamOf(next.Id);
        return _streams.TryGetValue(name, out var waiting)
            && waiting.Stream.Origin.Allows(request)
            && (next.IsStop || waiting.Id == next.Id)
            && _streams.TryRemove(new(name, waiting))
            ? waiting.Stream
            : null;
    }

    /// <summary>Reads the next page of a stream. The caller must have exclusive access to the stream.</summary>
    private async ValueTask<Reply> ReadAsync(OpenStream stream, TimeSpan maxWait, CancellationToken cancellationToken)
    {
        var hasMore = false;
        try
        {
            var page = await stream.ReadAsync(maxWait, cancellationToken).ConfigureAwait(false);
            hasMore = !stream.HasEnded;
            return Reply.With(page);
        }
        catch (Exception exception)
        {
            var failure = stream.Origin.OnFailure is { } filters && !cancellationToken.IsCancellationRequested
                ? await filters.FilterAsync(exception).ConfigureAwait(false)
                : exception;
            var answer = failure is MeshException refusal ? stream.Origin.FindAnswer(refusal) : null;
            if (answer is null)
            {
                ExceptionDispatchInfo.Throw(failure);
            }

            return answer.Value;
        }
        finally
        {
            if (hasMore)
            {
                stream.Expiry = clock.CreateTimer(Expire, stream, MaxIdle, Timeout.InfiniteTimeSpan);
                _streams[StreamRequest.StreamOf(stream.Id)] = (stream.Id, stream);
            }
            else
            {
                _ = stream.CloseAsync(); // not awaited, because the method may be slow to stop
            }
        }
    }

    private void Expire(object? stream)
    {
        if (_streams.TryRemove(StreamRequest.StreamOf(((OpenStream)stream!).Id), out var idle))
        {
            _ = idle.Stream.CloseAsync();
        }
    }
}
