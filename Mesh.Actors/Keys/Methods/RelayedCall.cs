using Mesh.Contracts;

namespace Mesh.Keys;

/// <summary>
/// A call whose method waits for later commits of its key. The method runs beside the key's turn, as a read-only method does, and makes
/// its change through another request to the key. See <see cref="ServiceClass.RelayedMethods"/>.
/// </summary>
/// <param name="Request">The caller's request.</param>
/// <param name="Key">The key as the call has found it.</param>
/// <param name="CancellationToken">The request's token.</param>
internal sealed record RelayedCall(Request Request, KeyState Key, CancellationToken CancellationToken) : IAmbientPart
{
    /// <summary>Null if the method runs in the key's turn, as it does for a message.</summary>
    public static RelayedCall? Current => RunningCall.Own?.Part as RelayedCall;

    /// <summary>
    /// Set by the method while its change may be stored. A failure of the call, for example in a filter, then cannot undo the change, so
    /// the caller gets this function's reply instead of a refusal. The function takes the failure's description and its exception.
    /// </summary>
    public Func<string, Exception?, Reply>? ReplaceFailure { get; set; }

    public static async ValueTask<Reply> RunAsync(
        MethodRunner runner,
        Request request,
        PreparedMethod method,
        MethodCall call,
        CallTarget target,
        CancellationToken cancellationToken)
    {
        var relayed = new RelayedCall(request, target.State!, cancellationToken);
        RunningCall.Own!.Part = relayed;
        try
        {
            var reply = await runner.RunAsync(request, method, call, target, cancellationToken).ConfigureAwait(false);
            var deniesChange = reply.Reason != Reason.None && reply.Outcome != Outcome.Unknown;
            return deniesChange && relayed.ReplaceFailure is { } replace ? replace(reply.Detail ?? $"{reply.Reason}", null) : reply;
        }
        catch (Exception exception) when (relayed.ReplaceFailure is { } replace && !cancellationToken.IsCancellationRequested)
        {
            return replace(exception.GetType().Name, exception);
        }
    }
}

/// <summary>Ends a relayed call with a reply that tells the caller whether the call may have taken effect.</summary>
internal sealed class RelayException(Reply answer)
    : MeshException("not-answered", answer.Detail!, answer.Outcome ?? Outcome.Unknown, answer.Reason)
{
    public Reply Answer => answer;
}
