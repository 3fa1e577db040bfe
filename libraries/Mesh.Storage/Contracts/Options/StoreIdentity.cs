namespace Mesh.Storage;

/// <summary>The id that a node announces for its store.</summary>
/// <param name="id">Equal for all nodes that can have the same store.</param>
/// <param name="reservation">Keeps the id valid until it is disposed; null if the id is constant.</param>
internal sealed class StoreIdentity(string id, IDisposable? reservation = null) : IDisposable
{
    /// <summary>
    /// The id of every store on a database server. Nodes compare the <see cref="DatabaseId"/> when they join. The value is sent to other nodes,
    /// so it must not change.
    /// </summary>
    public const string ServerId = "postgres";

    public string Id => id;

    public void Dispose() => reservation?.Dispose();
}
