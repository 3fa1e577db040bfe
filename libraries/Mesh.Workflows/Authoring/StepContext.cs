namespace Mesh.Workflows;

/// <summary>Describes the running attempt of a step.</summary>
/// <param name="Id">
/// Identifies the step of this instance, and is the same in all its attempts. Use it as an idempotency key. It has the form of a GUID.
/// </param>
/// <param name="Attempt">
/// One more than the number of attempts that have failed. An attempt that its node has interrupted does not count.
/// </param>
/// <param name="CancellationToken">Cancelled when the attempt times out, when the step is cancelled, or when the node stops.</param>
public sealed record StepContext(string Id, int Attempt, CancellationToken CancellationToken)
{
    private IStepCheckpoints? _checkpoints;

    /// <summary>
    /// The number of this run of the step, starting at 1. Unlike <see cref="Attempt"/>, it also grows after a crash or a shutdown. If it is
    /// greater than 1, an earlier run may have had its effect, and may still be running.
    /// </summary>
    public int Run { get; init; } = Attempt;

    /// <summary>
    /// The dependency injection scope of this attempt, which ends with the attempt. The workflow's constructor dependencies come from the
    /// same scope while the step runs.
    /// </summary>
    public IServiceProvider Services { get; init; } = NoServices.Instance;

    /// <summary>A context that a test has created keeps its checkpoint in memory.</summary>
    internal IStepCheckpoints Checkpoints
    {
        get => _checkpoints ??= new MemoryCheckpoints();
        init => _checkpoints = value;
    }

    /// <summary>Stores the progress of the step, so that a later run can continue from there. Each call costs a commit.</summary>
    /// <remarks>
    /// Calls that overlap share a commit, which stores the latest value. A replaced attempt cannot overwrite the checkpoint of its
    /// successor.
    /// </remarks>
    /// <typeparam name="T">The progress, of at most 16 KiB as JSON.</typeparam>
    /// <param name="value">The progress. It replaces the previous checkpoint.</param>
    /// <exception cref="OperationCanceledException">
    /// The attempt must end: its token is cancelled, or another attempt has replaced it. In the first case, the checkpoint was stored.
    /// </exception>
    public Task CheckpointAsync<T>(T value) => Checkpoints.StoreAsync(value);

    /// <summary>Returns the latest checkpoint of this run or of an earlier one, or the default value if there is none.</summary>
    /// <remarks>
    /// <para>
    /// Change the type of a checkpoint as you change stored state. An unreadable checkpoint blocks the instance with
    /// <c>unreadable-value</c>.
    /// </para>
    /// </remarks>
    /// <typeparam name="T">The type that was stored.</typeparam>
    public T? GetCheckpoint<T>() => Checkpoints.Read<T>();

    private sealed class MemoryCheckpoints : IStepCheckpoints
    {
        private object? _value;

        public T? Read<T>() => _value is null ? default : (T)_value;

        public Task StoreAsync<T>(T value)
        {
            _value = value;
            return Task.CompletedTask;
        }
    }

    private sealed class NoServices : IServiceProvider
    {
        public static NoServices Instance { get; } = new();

        public object? GetService(Type serviceType) => null;
    }
}

/// <summary>The checkpoints of one attempt.</summary>
internal interface IStepCheckpoints
{
    T? Read<T>();

    Task StoreAsync<T>(T value);
}
