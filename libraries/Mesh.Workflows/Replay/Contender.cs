namespace Mesh.Workflows;

/// <summary>One branch of a <see cref="WorkflowRace"/>. It owns the operations that its code begins, also in helper methods.</summary>
/// <param name="race">The race.</param>
/// <param name="outer">The contender that has begun the race; null if the race is not nested.</param>
internal sealed class Contender(WorkflowRace race, Contender? outer)
{
    private static readonly AsyncLocal<Contender?> Ambient = new();

    private readonly List<Operation> _begun = [];
    private readonly List<NotedSignal> _received = [];

    /// <summary>The contender whose code is running; null outside a race.</summary>
    public static Contender? Current => Ambient.Value;

    public WorkflowRace Race => race;

    /// <summary>Whether this contender's race or a race around it has ended.</summary>
    public bool HasEnded => race.HasEnded || outer?.HasEnded == true;

    /// <summary>The task of the contender's code; null until the code first waits.</summary>
    public Task? Task { get; private set; }

    /// <summary>The latest operation, unless another operation of the contender was open when it began.</summary>
    public Operation? SoleOperation => _begun is [var sole] ? sole : null;

    /// <summary>The task of the latest operation. A loop does not count, because only a replay begins it as an operation.</summary>
    public Task? LastTask => _begun is [.., { Kind: not WorkflowOperationKind.Loop } last] ? last.Task : null;

    /// <summary>The open operations, including those of nested races.</summary>
    public IEnumerable<Operation> Open => _begun.Where(race.IsOpen);

    /// <summary>The signals that the contender has received, except those of finished rounds.</summary>
    public IReadOnlyList<NotedSignal> Received => _received;

    /// <summary>The first name that the contender has used; null if it has begun no operation.</summary>
    public string? FirstName { get; private set; }

    public void OnNamed(string name)
    {
        FirstName ??= name;
        outer?.OnNamed(name);
    }

    public void OnBegun(Operation operation)
    {
        _begun.RemoveAll(earlier => !race.IsOpen(earlier));
        _begun.Add(operation);
        outer?.OnBegun(operation);
    }

    public void OnReceived(NotedSignal signal)
    {
        _received.Add(signal);
        outer?.OnReceived(signal);
    }

    public void OnRoundEnded(string prefix)
    {
        _received.RemoveAll(signal => signal.Receive.StartsWith(prefix, StringComparison.Ordinal));
        outer?.OnRoundEnded(prefix);
    }

    /// <summary>Runs the contender's code until it first waits. A lambda without async ends in the same way as an async lambda.</summary>
    public Task Begin(Func<CancellationToken, Task> code, CancellationToken token)
    {
        Ambient.Value = this;
        try
        {
            Task = code(token) ?? throw new InvalidOperationException("A contender of RaceAsync has returned null instead of a task.");
        }
        catch (Exception exception)
        {
            Task = exception is OperationCanceledException ? Task.FromCanceled(new(canceled: true)) : Task.FromException(exception);
        }
        finally
        {
            Ambient.Value = outer;
        }

        return Task;
    }
}
