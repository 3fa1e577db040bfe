namespace Mesh.Workflows;

/// <summary>One branch of a <see cref="WorkflowRace"/>. It owns the operations that its code begins, also in helper methods.</summary>
/// <param name="race">The race.</param>
/// <param name="outer">The contender that has begun the race; null if the race is not nested.</param>
internal sealed class Contender(WorkflowRace race, Contender? outer)
{
    private static readonly AsyncLocal<Contender?> Ambient = new();

    private readonly Dictionary<string, NotedSignal> _handling = []; // by method

    /// <summary>The contender whose code is running; null outside a race.</summary>
    public static Contender? Current => Ambient.Value;

    /// <summary>Whether this contender's race or a race around it has a winner.</summary>
    public bool HasEnded => race.IsDecided || outer?.HasEnded == true;

    /// <summary>The <see cref="Operation.Run"/> of the contender's latest operation.</summary>
    public long LastRun { get; private set; }

    /// <summary>The signals that the contender has received, without those for whose successor it has asked.</summary>
    public IEnumerable<NotedSignal> Handling => _handling.Values;

    public void OnReceived(NotedSignal signal)
    {
        _handling[signal.Method] = signal;
        outer?.OnReceived(signal);
    }

    public void OnBegun(Operation operation)
    {
        LastRun = operation.Run;
        if (operation.Kind == WorkflowOperationKind.Receive)
        {
            _handling.Remove(operation.Target!);
        }

        outer?.OnBegun(operation);
    }

    public bool BelongsTo(WorkflowRace other) => race == other || outer?.BelongsTo(other) == true;

    /// <summary>Runs the contender's code until it first waits.</summary>
    public Task Begin(Func<CancellationToken, Task> code, CancellationToken token)
    {
        Ambient.Value = this;
        try
        {
            return code(token) ?? throw new InvalidOperationException("A contender of RaceAsync has returned null instead of a task.");
        }
        catch (Exception exception) // a lambda without async fails in the same way as an async lambda
        {
            return Task.FromException(exception);
        }
        finally
        {
            Ambient.Value = outer;
        }
    }
}
