using Mesh.Primitives;
using Mesh.TypedServices;

namespace Mesh.Keys;

/// <summary>A stream that a caller reads page by page. One page is read at a time.</summary>
internal abstract class OpenStream
{
    /// <summary>The id with which the caller requests the next page. Set before each page is read.</summary>
    public string Id { get; set; } = "";

    /// <summary>The call that opened the stream. Set before the first page is read.</summary>
    public StreamOrigin Origin { get; set; } = null!;

    /// <summary>Whether the last item was read.</summary>
    public bool HasEnded { get; protected set; }

    /// <summary>Closes the stream if the caller does not request the next page in time. Not running while a page is read.</summary>
    public ITimer? Expiry { get; set; }

    /// <summary>The maximum size of a reply.</summary>
    public int MaxReplyBytes { get; set; } = int.MaxValue;

    /// <summary>Called after the last item; the caller receives any exception that it throws.</summary>
    public Action? AtEnd { get; set; }

    /// <summary>
    /// Returns the next page, a <see cref="StreamPage{T}"/>: the items that are ready, or else the first one that arrives.
    /// </summary>
    /// <param name="maxWait">How long to wait for the first item. A page may be empty.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    public abstract Task<byte[]> ReadAsync(TimeSpan maxWait, CancellationToken cancellationToken);

    /// <summary>Stops the method that produces the items, and then releases its resources.</summary>
    public abstract Task CloseAsync();
}

/// <inheritdoc/>
/// <param name="items">The method's result.</param>
/// <param name="end">The source of the token that the method got.</param>
/// <param name="release">Disposes of the service's object.</param>
/// <param name="clock">Measures the wait for an item.</param>
/// <param name="json">The JSON codec of the items.</param>
/// <param name="format">The format of the items; null for JSON.</param>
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
    private Task<bool>? _next; // whether there is another item; null until MoveNextAsync is called

    public override async Task<byte[]> ReadAsync(TimeSpan maxWait, CancellationToken cancellationToken)
    {
        var page = StreamPageWriter<T>.Create(json, format);
        for (var count = 0; count < MaxItems && page.Length < MaxBytes; count++)
        {
            _next ??= _items.MoveNextAsync().AsTask();
            if (count == 0)
            {
                await WaitAsync(_next, maxWait, cancellationToken).ConfigureAwait(false);
            }

            if (!_next.IsCompleted || (count > 0 && !_next.IsCompletedSuccessfully))
            {
                break; // an exception is reported with the next page
            }

            HasEnded = !await _next.ConfigureAwait(false);
            if (HasEnded)
            {
                AtEnd?.Invoke();
                break;
            }

            if (!page.TryAdd(_items.Current, MaxReplyBytes))
            {
                break; // the item starts the next page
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

    private async Task WaitAsync(Task next, TimeSpan maxWait, CancellationToken cancellationToken)
    {
        if (!next.IsCompleted)
        {
            using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            await Task.WhenAny(next, Task.Delay(maxWait, clock, stop.Token)).ConfigureAwait(false);
            await stop.CancelAsync().ConfigureAwait(false);
            cancellationToken.ThrowIfCancellationRequested();
        }
    }
}
