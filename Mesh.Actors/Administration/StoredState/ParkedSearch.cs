using System.Runtime.CompilerServices;
using Mesh.Background;
using Mesh.Keys;
using Mesh.Storage;

namespace Mesh.Administration;

/// <summary>Finds parked messages by what an operator sees of them.</summary>
/// <param name="Service">The receiving service; null for all services.</param>
internal sealed record ParkedSearch(string? Service)
{
    private const int PageSize = 1_000;

    /// <inheritdoc cref="ParkedFilter.Keys"/>
    public TextRange Keys { get; init; } = TextRange.All;

    /// <summary>The method that the sender has named; null for all methods.</summary>
    public string? Method { get; init; }

    /// <summary>Reads those of the messages that are still parked, page by page. The numbers must be in ascending order.</summary>
    public static async IAsyncEnumerable<IReadOnlyList<WorkRow>> ReadAsync(
        IParkedMessages parked, IEnumerable<long> numbers, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        foreach (var page in numbers.Chunk(PageSize))
        {
            var unread = page; // large messages need several reads
            while (unread.Length > 0 && await parked.ReadAsync(unread) is [.., var last] messages)
            {
                cancellationToken.ThrowIfCancellationRequested();
                yield return RowCodec.Decode(messages);
                unread = [.. unread.Where(number => number > last.Message.Seq)];
            }
        }
    }

    /// <summary>Returns the numbers of the matching messages, in no order. A null limit returns all numbers.</summary>
    public IAsyncEnumerable<long> FindAsync(IParkedMessages parked, int? limit, CancellationToken cancellationToken)
    {
        var filter = new ParkedFilter(Service) { Keys = Keys, Methods = Method is null ? [] : MessageCodec.GetStoredNames(Method) };
        var numbers = parked.FindAsync(filter, limit ?? long.MaxValue, cancellationToken);
        if (Method is null)
        {
            return numbers;
        }

        numbers = numbers.Concat(FindDelayedAsync(parked, cancellationToken));
        return limit is null ? numbers : numbers.Take(limit.Value);
    }

    /// <summary>A delayed message has its method in its body. SQL cannot read it, because PostgreSQL's JSON functions fail on U+0000.</summary>
    private async IAsyncEnumerable<long> FindDelayedAsync(
        IParkedMessages parked, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var filter = new ParkedFilter(Service) { Keys = Keys, MethodPrefixes = MessageCodec.GetDeferralPrefixes() };
        var numbers = await parked.FindAsync(filter, long.MaxValue, cancellationToken).Order().ToArrayAsync(cancellationToken);
        await foreach (var page in ReadAsync(parked, numbers, cancellationToken))
        {
            foreach (var row in page.Where(row => row.Call?.Deferral?.Method == Method))
            {
                yield return row.Seq;
            }
        }
    }
}
