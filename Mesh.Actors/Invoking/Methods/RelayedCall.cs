using Mesh.Capabilities;
using Mesh.Contracts;

namespace Mesh.Invoking;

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

    public static ValueTask<Reply> RunAsync(
        MethodRunner runner,
        Request request,
        PreparedMethod method,
        MethodCall call,
        CallTarget target,
        CancellationToken cancellationToken)
    {
        RunningCall.Own!.Part = new RelayedCall(request, target.State!, cancellationToken);
        return runner.RunAsync(request, method, call, target, cancellationToken);
    }
}

/// <summary>Ends a relayed call with a reply that tells the caller whether the call may have taken effect.</summary>
internal sealed class RelayException(Reply answer)
    : MeshException("not-answered", answer.Detail!, answer.Outcome ?? Outcome.Unknown, answer.Reason)
{
    public Reply Answer => answer;
}
