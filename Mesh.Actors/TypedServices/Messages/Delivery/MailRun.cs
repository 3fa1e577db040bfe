using Mesh.Configuration;
using Mesh.Primitives;

namespace Mesh.TypedServices;

/// <summary>One turn in which a key runs its mail.</summary>
/// <param name="turn">The request of that turn.</param>
/// <param name="settings">The settings of the key's service.</param>
/// <param name="clock">Measures it.</param>
/// <param name="stopping">Cancelled when the key is to be served elsewhere: no further method begins.</param>
/// <param name="cancellation">Cancelled when methods must stop.</param>
internal sealed class MailRun(
    Request turn, ServiceDefinition settings, TimeProvider clock, CancellationToken stopping, CancellationToken cancellation)
{
    private readonly TimeSpan _end = clock.Monotonic() + MailRules.TurnTime;
    private bool _wasTooSlow; // the last method
    private bool _wasHandedOver; // the last method was cancelled because the key moves

    /// <summary>Whether the method that has just failed is not at fault. One that has had all of its time is.</summary>
    public bool IsInterrupted => (cancellation.IsCancellationRequested || _wasHandedOver) && !_wasTooSlow;

    /// <summary>Whether the key is to be served elsewhere.</summary>
    public bool IsStopping => stopping.IsCancellationRequested || cancellation.IsCancellationRequested;

    /// <summary>Whether callers have waited long enough.</summary>
    public bool IsOver => clock.Monotonic() >= _end;

    /// <summary>Whether what has run is to be committed before more begins.</summary>
    public bool MustCommit => IsOver || IsStopping;

    /// <summary>Runs a stored call; returns why it failed, or null.</summary>
    /// <param name="service">The service.</param>
    /// <param name="changes">Takes what the method changes.</param>
    /// <param name="id">The same each time the call is tried.</param>
    /// <param name="payload">The call.</param>
    /// <param name="maxReplyBytes">The largest result of a method that has succeeded.</param>
    public async Task<MailFault?> CallAsync(IKeyRequests service, KeyState changes, string id, byte[] payload, int maxReplyBytes)
    {
        var timeout = settings.BackgroundTimeout;
        using var limit = new CancellationTokenSource(timeout, clock);
        using var handover = timeout > MailRules.HandoverTime ? new CancellationTokenSource(Timeout.InfiniteTimeSpan, clock) : null;
        using var onMove = handover is null ? default : stopping.UnsafeRegister(StartHandoverTime, handover);
        using var either = handover is null
            ? CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellation)
            : CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellation, handover.Token);
        try
        {
            var request = turn with { Payload = payload, TimeLeft = timeout, AttemptsId = id, MayHaveRun = true, IsStored = true };
            var reply = await service.HandleAsync(request with { IsDeferred = true }, changes, either.Token).ConfigureAwait(false);
            return reply.Reason != Reason.None
                ? new(reply.Detail ?? $"{reply.Reason}", NeedsOtherVersion: reply.Reason is Reason.UnknownMethod or Reason.StoreUnavailable)
                : reply.Payload.Length > maxReplyBytes ? new($"its result has {reply.Payload.Length} bytes; "
                    + $"the maximum is {maxReplyBytes} (mesh.requests.max-payload).")
                : null;
        }
        catch (Exception fault) when (limit.IsCancellationRequested)
        {
            return new(
                $"it was cancelled after {timeout.TotalSeconds} s, and its changes were discarded. If the method needs more time, "
                + $"raise mesh.services.{settings.Name}.background-timeout.",
                Exception: fault);
        }
        catch (Exception fault)
        {
            return new($"{fault.GetType().Name}: {fault.Message}", Exception: fault);
        }
        finally
        {
            _wasTooSlow = limit.IsCancellationRequested;
            _wasHandedOver = handover is { IsCancellationRequested: true };
        }
    }

    private static void StartHandoverTime(object? handover) => ((CancellationTokenSource)handover!).CancelAfter(MailRules.HandoverTime);
}

/// <summary>Why a stored call failed.</summary>
/// <param name="Why">For people.</param>
/// <param name="NeedsOtherVersion">
/// Whether nodes with another version of the service may do it: this one does not have the method, or can't change what a newer one has
/// stored.
/// </param>
/// <param name="Exception">What the method has thrown; null if it refused.</param>
internal readonly record struct MailFault(string Why, bool NeedsOtherVersion = false, Exception? Exception = null)
{
    /// <summary>The fault of a call that is parked because it may crash processes.</summary>
    public static MailFault EndedProcesses { get; } = new("each process that ran it has ended meanwhile.");
}
