namespace Mesh.Primitives;

/// <summary>Tokens for the deadlines of very many requests: those that lie close together share one, with its timer. Thread-safe.</summary>
/// <param name="clock">The clock of the deadlines.</param>
internal sealed class SharedDeadlines(TimeProvider clock)
{
    private const int Kept = 64; // a power of two

    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(50);

    private readonly Deadline?[] _latest = new Deadline?[Kept];

    /// <summary>Returns a token that is cancelled at a monotonic time, or up to 50 ms before.</summary>
    public CancellationToken At(TimeSpan time)
    {
        var number = time.Ticks / Step.Ticks;
        ref var place = ref _latest[number & (Kept - 1)];
        if (Volatile.Read(ref place) is { } known && known.Number == number)
        {
            return known.Token;
        }

        var left = (Step * number) - clock.Monotonic();

        // Its timer keeps it alive, and cancels it.
        var source = new CancellationTokenSource(left > TimeSpan.Zero ? left : TimeSpan.Zero, clock);
        var created = new Deadline(number, source.Token);
        Volatile.Write(ref place, created);
        return created.Token;
    }

    private sealed record Deadline(long Number, CancellationToken Token);
}
