using Mesh.Background;
using Mesh.Storage;

namespace Mesh.Keys;

/// <summary>Runs the requests that only read a stored key. They do not wait in the key's queue. Thread-safe.</summary>
internal sealed class ReadProcessor<TState>(DurableKeyContext<TState> context)
    where TState : class, new()
{
    private const int MaxAttempts = 4;

    /// <summary>Runs a read-only method against the last committed state.</summary>
    public ValueTask<Reply> ReadAsync(in Request request, CancellationToken cancellationToken)
    {
        if (context.CommitGate is { } gate)
        {
            return ReadWithCollectionsAsync(gate, request, cancellationToken);
        }

        if (context.Current.FindForRead(request) is { } loaded)
        {
            return context.Service.HandleAsync(request, GetStateForRead(loaded), cancellationToken);
        }

        return LoadAndReadAsync(request, cancellationToken);
    }

    /// <summary>Handles <see cref="KeyCalls.Refresh"/>.</summary>
    public async ValueTask<Reply> RefreshAsync(Request request)
    {
        using var deadline = new StoreDeadline(context.Clock, request.TimeLeft, context.Stopping);
        try
        {
            await context.StoredKey.RefreshAsync(deadline.OrStopped).ConfigureAwait(false);
            return Reply.Empty;
        }
        catch (StoreUnavailableException exception)
        {
            return context.HandleStoreFailure(exception);
        }
    }

    private async ValueTask<Reply> LoadAndReadAsync(Request request, CancellationToken cancellationToken)
    {
        using var deadline = context.CreateDeadline(request.TimeLeft);
        var (loaded, rejection) = await context.Current.LoadForReadAsync(request, deadline).ConfigureAwait(false);
        if (loaded is null)
        {
            return rejection;
        }

        return await context.Service.HandleAsync(request with { TimeLeft = deadline.TimeLeft }, GetStateForRead(loaded), cancellationToken)
            .ConfigureAwait(false);
    }

    /// <summary>
    /// Runs the method until its state and the entries that it has read belong to one commit. The first attempt delays nothing. Further
    /// attempts pause the key's commits, because a busy key would otherwise change during each of them.
    /// </summary>
    private async ValueTask<Reply> ReadWithCollectionsAsync(CommitGate gate, Request request, CancellationToken cancellationToken)
    {
        using var deadline = context.CreateDeadline(request.TimeLeft);
        for (var attempt = 1; attempt <= MaxAttempts; attempt++)
        {
            using var pause = attempt > 1 ? gate.JoinPause() : null;
            if (pause is not null)
            {
                await pause.Started.WaitAsync(deadline.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            // After two attempts, another writer is the likely cause.
            if (attempt > 2 && await RefreshAsync(request with { TimeLeft = deadline.TimeLeft }).ConfigureAwait(false) is { Reason: not Reason.None } failure)
            {
                return failure;
            }

            if (await TryReadWithCollectionsAsync(request, deadline, cancellationToken).ConfigureAwait(false) is { } reply)
            {
                return reply;
            }
        }

        return StoreReplies.Unavailable(
            $"the key {context.Key} was changed during each of {MaxAttempts} attempts to read its collections. A [ReadOnly] method must finish its "
            + $"reads within {CommitGate.MaxPause.TotalSeconds} s. Read fewer entries, return a stream, or remove [ReadOnly].");
    }

    /// <summary>Runs the method once. Returns null if the method has read entries of another commit.</summary>
    private async ValueTask<Reply?> TryReadWithCollectionsAsync(Request request, StoreDeadline deadline, CancellationToken cancellationToken)
    {
        var (loaded, reply) = context.Current.FindForRead(request) is { } readable
            ? (readable, default)
            : await context.Current.LoadForReadAsync(request, deadline).ConfigureAwait(false);
        if (loaded is null)
        {
            return reply;
        }

        var view = context.BeginChanges(loaded, deadline);
        view.Served = context.Served;
        try
        {
            reply = await context.Service.HandleAsync(request with { TimeLeft = deadline.TimeLeft }, view, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception) when (view.Entries!.Failure is not null)
        {
            // The method has wrapped the failure of a read.
        }

        return view.Entries!.Failure switch
        {
            null => reply,
            { IsStale: true } => null,
            var failure => failure.Answer,
        };
    }

    /// <summary>
    /// Returns the state that a read-only method sees. A service that takes messages, reminders or events in its constructor needs a
    /// working copy even to read.
    /// </summary>
    private KeyState GetStateForRead(LoadedState<TState> loaded) =>
        context.Service.Class is { Sends: true } ? context.BeginChanges(loaded) : loaded.State;
}
