namespace Mesh.Keys;

/// <summary>The key cannot take a call at present. A request is rejected, and a message waits without counting an attempt.</summary>
internal sealed class PostponedException(string detail) : MeshException("store-unavailable", detail, Outcome.Rejected, Reason.StoreUnavailable)
{
    /// <summary>The reply to the request. It is never stored.</summary>
    public Reply Answer => Reply.Rejected(Reason, Message, TimeSpan.FromSeconds(5));
}
