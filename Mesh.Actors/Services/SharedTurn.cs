namespace Mesh.Services;

/// <summary>
/// A turn of a key that several calls share. The key's handler starts each waiting call when the method of the previous call has ended,
/// and answers the calls later. The key stays busy until <see cref="End"/>, even if all of these calls have been answered.
/// </summary>
internal readonly struct SharedTurn(KeyedHost host, Activation activation)
{
    /// <inheritdoc cref="Activation.NextCall"/>
    public KeyedCall? Next => activation.NextCall;

    /// <inheritdoc cref="Activation.GetWaiting"/>
    public List<KeyedCall> GetWaiting(int limit) => activation.GetWaiting(limit);

    /// <summary>
    /// Starts <see cref="Next"/> on this thread, which must be allowed to run service code. The call does not reach the handler if it has
    /// expired, was cancelled, or must not run on this node.
    /// </summary>
    public void Start(KeyedCall call)
    {
        if (activation.TryHandOver(call))
        {
            call.SharesTurn = true;
            call.RunHere();
        }
    }

    /// <summary>Passes the key's turn on. Call it once.</summary>
    public void End()
    {
        if (host.EndTurn(activation) is { } next)
        {
            host.Run(next);
        }
    }
}
