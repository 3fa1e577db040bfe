using Mesh.Primitives;

namespace Mesh.Persistence;

/// <summary>
/// How long a request waits for the store: until shortly before its deadline, so that the reason still reaches its caller.
/// </summary>
/// <param name="clock">The clock of the deadline.</param>
/// <param name="timeLeft">The time to the deadline.</param>
/// <param name="stopping">Cancelled when the key is to be served elsewhere.</param>
/// <param name="shared">The deadlines of many requests; null for a timer of its own.</param>
internal sealed class StoreDeadline(TimeProvider clock, TimeSpan timeLeft, CancellationToken stopping, SharedDeadlines? shared = null)
    : IDisposable
{
    private static readonly TimeSpan Margin = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan Shortest = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan Ample = TimeSpan.FromSeconds(1); // then a few milliseconds less do not matter

    private readonly TimeSpan _deadline = clock.Monotonic() + timeLeft;
    private CancellationTokenSource? _source;
    private CancellationTokenSource? _orStopped;

    /// <summary>The deadline, as monotonic time.</summary>
    public TimeSpan At => _deadline;

    /// <summary>The time to the deadline.</summary>
    public TimeSpan TimeLeft => AtLeast(Shortest, _deadline - clock.Monotonic());

    /// <summary>For work that must finish on this node, even if the key moves.</summary>
    public CancellationToken Token => shared is not null && TimeLeft > Ample
        ? shared.At(_deadline - Margin)
        : (_source ??= new(AtLeast(Shortest, TimeLeft - Margin), clock)).Token;

    /// <summary>For work that another node can take over: also cancelled when the key moves.</summary>
    public CancellationToken OrStopped => (_orStopped ??= CancellationTokenSource.CreateLinkedTokenSource(Token, stopping)).Token;

    public void Dispose()
    {
        _orStopped?.Dispose();
        _source?.Dispose();
    }

    private static TimeSpan AtLeast(TimeSpan least, TimeSpan time) => time > least ? time : least;
}
