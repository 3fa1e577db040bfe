using Mesh.Background;
using Mesh.Keys;
using Mesh.Primitives;
using Mesh.Services;
using Mesh.Storage;
using Mesh.TypedServices;

namespace Mesh.Workflows;

/// <summary>Sends a request to a key of any service.</summary>
internal delegate ValueTask<RequestResult> SendToKey(string service, string key, byte[] payload);

/// <summary>What the engine of one workflow needs of its node in order to wake instances.</summary>
/// <param name="Index">The stored queues.</param>
/// <param name="Placement">The keys of this node.</param>
/// <param name="Suspects">The suspects of all workflows of this node.</param>
/// <param name="Calls">Runs background work.</param>
internal sealed record EngineHost(WaitIndex Index, IInstancePlacement Placement, SuspectSteps Suspects, BackgroundCalls Calls)
{
    /// <summary>Decides when the steps that were running in a crash may run again; null for at once.</summary>
    public SuspectPace? Pace { get; init; }

    /// <summary>The workflow's code that still runs after its deadline.</summary>
    public HungMethods Hangs { get; init; } = new();

    /// <summary>Whether no member of the cluster offers a service.</summary>
    public Func<string, bool> IsMissing { get; init; } = static _ => false;

    public PauseGate Pauses { get; init; } = new(TimeProvider.System);

    /// <inheritdoc cref="MailboxReader.ListStartsAsync"/>
    public Func<string, Task<IReadOnlyList<MessageName>>> ListStartsAsync { get; init; } =
        static _ => Task.FromResult<IReadOnlyList<MessageName>>([]);

    /// <inheritdoc cref="MailboxReader.ListDelayedStartsAsync"/>
    public Func<string, Task<IReadOnlyList<WorkRow>>> ListDelayedStartsAsync { get; init; } =
        static _ => Task.FromResult<IReadOnlyList<WorkRow>>([]);

    /// <inheritdoc cref="MailboxReader.FindChildStartAsync"/>
    public Func<string, string, Task<MessageName?>> FindChildStartAsync { get; init; } = static (_, _) => Task.FromResult<MessageName?>(null);

    /// <inheritdoc cref="MailboxReader.IsWithdrawnAsync"/>
    public Func<string, string, Task<bool>> IsWithdrawnAsync { get; init; } = static (_, _) => Task.FromResult(false);

    /// <inheritdoc cref="MailboxReader.ReadInstanceAsync"/>
    public Func<DurableKey, Task<Instance?>> ReadInstanceAsync { get; init; } = static _ => Task.FromResult<Instance?>(null);

    /// <inheritdoc cref="MailboxReader.IsLimitBehindAsync"/>
    public Func<string, Task<bool>> IsLimitBehindAsync { get; init; } = static _ => Task.FromResult(false);

    /// <summary>Null if steps are not limited by a budget of connections.</summary>
    public ApplicationPools? Pools { get; init; }

    /// <summary>Whether a waiting instance needs frequent reminders, because the index of the queues is not registered.</summary>
    public bool MustPoll => !Index.IsRegistered;
}

/// <summary>Runs work and system calls that no request waits for. Thread-safe.</summary>
/// <param name="send">Sends the calls.</param>
/// <param name="pool">Runs the work; null for the thread pool.</param>
internal sealed class BackgroundCalls(SendToKey send, Action<IThreadPoolWorkItem>? pool)
{
    /// <summary>Whether the threads belong to a test cluster.</summary>
    public bool HasOwnPool => pool is not null;

    /// <summary>Starts work on another thread, without the context of the current request.</summary>
    public void Run(IThreadPoolWorkItem work)
    {
        if (pool is null)
        {
            WorkPool.Queue(work, preferLocal: false);
        }
        else
        {
            pool(work);
        }
    }

    /// <inheritdoc cref="Run(IThreadPoolWorkItem)"/>
    public void Run(Func<Task> work) => Run(new Work(work));

    /// <summary>Returns why a call has failed; null if it has succeeded. Never throws.</summary>
    public async Task<string?> TryCallAsync(string service, string key, StoredCall call)
    {
        try
        {
            var result = await send(service, key, TypedCall.ToPayload(call.Method, call.Arguments)).ConfigureAwait(false);
            return result.IsReplied ? null : result.Detail ?? $"{result.Outcome}";
        }
        catch (Exception exception) // the node may have stopped
        {
            return exception.Message;
        }
    }

    private sealed class Work(Func<Task> work) : IThreadPoolWorkItem
    {
        public void Execute() => _ = work();
    }
}
