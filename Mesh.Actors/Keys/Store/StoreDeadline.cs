using Mesh.Primitives;

namespace Mesh.Keys;

/// <summary>
/// How long a request waits for the store: until shortly before its deadline, so that the reason still reaches its caller.
/// </summary>
/// <param name="clock">The clock of the deadline.</param>
/// <param name="timeLeft">The time to the deadline.</param>
/// <param name="stopping">Cancelled when the key must move to another node.</param>
/// <param name="shared">The timers that many requests share; null to use a separate timer.</param>
internal sealed class StoreDeadline(TimeProvider clock, TimeSpan timeLeft, CancellationToken stopping, SharedDeadlines? shared = null)
    : IDisposable
{
    private static readonly TimeSpan Margin = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan MinTimeout = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan SharedTimerThreshold = TimeSpan.FromSeconds(1); // above this, a few milliseconds less do not matter

    private readonly TimeSpan _deadline = clock.Monotonic() + timeLeft;
    private CancellationTokenSource? _source;
    private CancellationTokenSource? _orStopped;

    /// <summary>The deadline, as monotonic time.</summary>
    public TimeSpan At => _deadline;

    public bool HasPassed => _deadline <= clock.Monotonic();

    /// <summary>The time to the deadline.</summary>
    public TimeSpan TimeLeft => AtLeast(MinTimeout, _deadline - clock.Monotonic());

    /// <summary>The token for work that must finish on this node, even if the key moves.</summary>
    public CancellationToken Token => shared is not null && TimeLeft > SharedTimerThreshold
        ? shared.At(_deadline - Margin)
        : (_source ??= new(AtLeast(MinTimeout, TimeLeft - Margin), clock)).Token;

    /// <summary>The token for work that another node can take over. It is also cancelled when the key moves.</summary>
    public CancellationToken OrStopped => (_orStopped ??= CancellationTokenSource.CreateLinkedTokenSource(Token, stopping)).Token;

    public void Dispose()
    {
        _orStopped?.Dispose();
        _source?.Dispose();
    }

    private static TimeSpan AtLeast(TimeSpan minimum, TimeSpan time) => time > minimum ? time : minimum;
}
