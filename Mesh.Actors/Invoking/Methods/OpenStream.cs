using Mesh.Primitives;
using Mesh.TypedServices;

namespace Mesh.Invoking;

/// <summary>A stream that a caller reads part by part. One part is read at a time.</summary>
internal abstract class OpenStream
{
    /// <summary>Names its next part to its caller; set before each part is read.</summary>
    public string Id { get; set; } = "";

    /// <summary>The call that opened it. Set before the first page is read.</summary>
    public StreamOrigin Origin { get; set; } = null!;

    /// <summary>Whether the last item was read.</summary>
    public bool HasEnded { get; protected set; }

    /// <summary>Ends the stream if nobody asks for it in time; null while a part is read.</summary>
    public ITimer? Expiry { get; set; }

    /// <summary>The largest reply.</summary>
    public int MaxReplyBytes { get; set; } = int.MaxValue;

    /// <summary>Called after the last item; the caller gets what it throws.</summary>
    public Action? AtEnd { get; set; }

    /// <summary>
    /// Returns the next part, a <see cref="StreamPage{T}"/>: the items that are ready, or else the first one that arrives.
    /// </summary>
    /// <param name="maxWait">How long to wait for that one. A part may be empty.</param>
    /// <param name="cancellation">Ends the wait.</param>
    public abstract Task<byte[]> ReadAsync(TimeSpan maxWait, CancellationToken cancellation);

    /// <summary>Ends the method that makes the items, and then what it uses.</summary>
    public abstract Task CloseAsync();
}

/// <inheritdoc/>
/// <param name="items">What the method returned.</param>
/// <param name="end">The source of the token that the method got.</param>
/// <param name="release">Disposes of the service's object.</param>
/// <param name="clock">Measures the wait for an item.</param>
/// <param name="json">The JSON codec of the items.</param>
/// <param name="format">Their format; null for JSON.</param>
internal sealed class OpenStream<T>(
    IAsyncEnumerable<T> items,
    CancellationTokenSource end,
    Func<ValueTask> release,
    TimeProvider clock,
    ValueJson<T> json,
    MeshFormatAttribute? format = null)
    : OpenStream
{
    private const int MaxItems = 1_000;
    private const int MaxBytes = 65_536; // one large item may exceed it

    private readonly IAsyncEnumerator<T> _items = items.GetAsyncEnumerator(end.Token);
    private Task<bool>? _next; // whether there is another item; null until it is asked for

    public override async Task<byte[]> ReadAsync(TimeSpan maxWait, CancellationToken cancellation)
    {
        var page = StreamPageWriter<T>.Of(json, format);
        for (var count = 0; count < MaxItems && page.Length < MaxBytes; count++)
        {
            _next ??= _items.MoveNextAsync().AsTask();
            if (count == 0)
            {
                await WaitAsync(_next, maxWait, cancellation).ConfigureAwait(false);
            }

            if (!_next.IsCompleted || (count > 0 && !_next.IsCompletedSuccessfully))
            {
                break; // an exception is for the next part
            }

            HasEnded = !await _next.ConfigureAwait(false);
            if (HasEnded)
            {
                AtEnd?.Invoke();
                break;
            }

            if (!page.TryAdd(_items.Current, MaxReplyBytes))
            {
                break; // it is the first of the next part
            }

            _next = null;
        }

        return page.End(HasEnded ? null : Id);
    }

    public override async Task CloseAsync()
    {
        WorkPool.Cancel(end);
        try
        {
            if (_next is Task next)
            {
                await next.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing); // an iterator can't be disposed of while it runs
            }

            await _items.DisposeAsync().ConfigureAwait(false);
        }
        finally
        {
            await release().ConfigureAwait(false);
        }
    }

    private async Task WaitAsync(Task next, TimeSpan maxWait, CancellationToken cancellation)
    {
        if (!next.IsCompleted)
        {
            using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
            await Task.WhenAny(next, Task.Delay(maxWait, clock, stop.Token)).ConfigureAwait(false);
            await stop.CancelAsync().ConfigureAwait(false);
            cancellation.ThrowIfCancellationRequested();
        }
    }
}
