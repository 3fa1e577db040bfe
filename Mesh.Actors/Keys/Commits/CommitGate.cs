using System.Diagnostics.CodeAnalysis;
using Mesh.Storage;

namespace Mesh.Keys;

/// <summary>Lets read-only methods delay the commits of one key briefly, so that they can read its collections. Thread-safe.</summary>
/// <remarks>
/// Commits and pauses take turns in order of arrival. All readers that arrive during one commit share the next pause. A pause ends
/// after <see cref="MaxPause"/> at the latest, because a reader may be slow, or may wait for a change of the same key.
/// </remarks>
[SuppressMessage("Reliability", "CA1001", Justification = "The readers of a pause dispose of it.")]
internal sealed class CommitGate(TaskCreationOptions resumption, TimeProvider clock)
{
    public static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(1);

    private readonly FifoSemaphore _turn = new(1, resumption);
    private readonly Lock _lock = new();
    private Pause? _next; // the pause that waits for its turn

    /// <summary>Waits for the turn of a commit; returns false if the token is cancelled first.</summary>
    public ValueTask<bool> BeginCommitAsync(CancellationToken cancellationToken) => _turn.TakeAsync(cancellationToken);

    public void EndCommit() => _turn.Release();

    /// <summary>Joins the next pause. The caller waits for <see cref="Pause.Started"/>, and must dispose of the pause once.</summary>
    public Pause JoinPause()
    {
        Pause pause;
        lock (_lock)
        {
            if (_next is not null)
            {
                _next.AddReader();
                return _next;
            }

            pause = _next = new(this, resumption);
        }

        _ = StartAsync(pause);
        return pause;
    }

    private async Task StartAsync(Pause pause)
    {
        await _turn.TakeAsync(CancellationToken.None).ConfigureAwait(false);
        lock (_lock)
        {
            _next = null;
        }

        pause.Start(clock);
    }

    /// <summary>A period without commits.</summary>
    internal sealed class Pause(CommitGate gate, TaskCreationOptions resumption) : IDisposable
    {
        private readonly TaskCompletionSource _started = new(resumption);
        private int _holders = 2; // the first reader, and the gate until the pause has started
        private int _hasEnded;
        private ITimer? _timeLimit;

        public Task Started => _started.Task;

        public void AddReader() => Interlocked.Increment(ref _holders);

        public void Start(TimeProvider clock)
        {
            _timeLimit = clock.CreateTimer(_ => End(), null, MaxPause, Timeout.InfiniteTimeSpan);
            _started.SetResult();
            Dispose();
        }

        public void Dispose()
        {
            if (Interlocked.Decrement(ref _holders) == 0)
            {
                _timeLimit!.Dispose();
                End();
            }
        }

        private void End()
        {
            if (Interlocked.Exchange(ref _hasEnded, 1) == 0)
            {
                gate._turn.Release();
            }
        }
    }
}
