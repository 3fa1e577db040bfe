using Mesh.Contracts;
using Mesh.Storage;

namespace Mesh.Keys;

/// <summary>Marks what a running attempt sends with its own job ID or message name, so that a cancellation of the attempt covers it.</summary>
internal static class Successors
{
    /// <summary>Returns a call with its parent, if the attempt with the call's ID or name runs the current code, or waits for it.</summary>
    /// <param name="to">The receiver.</param>
    /// <param name="call">A job with a chosen ID, a named message, or the cancellation of either.</param>
    /// <exception cref="OperationCanceledException">The attempt is canceled. It must neither revive its ID, nor cancel its replacement.</exception>
    public static StoredCall Link(DurableKey to, StoredCall call)
    {
        if (RunningCall.CurrentAttempt is not { } attempt || attempt.Service != to.Service || attempt.Key != to.Key
            || call.Label != (attempt.IsMessage ? attempt.Name : null))
        {
            return call;
        }

        if (attempt.IsCanceled())
        {
            throw new OperationCanceledException(
                $"Cannot use the ID '{to.Key}' in its own job or in a call from that job, because the running attempt was canceled.");
        }

        var isOwnCall = RunningCall.Own is { Attempt: not null } own && own.Service == to.Service && own.Key == to.Key;
        return call with
        {
            Label = call.Kind == WorkKind.Job ? attempt.Name : call.Label, // the successor of a schedule's run is a run too
            Links = new() { Parent = attempt.Parent with { IsCallee = !isOwnCall } },
        };
    }
}
