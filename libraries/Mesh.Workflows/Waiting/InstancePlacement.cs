using Mesh.Keys;
using Mesh.Membership;

namespace Mesh.Workflows;

/// <summary>Tells which instances of a workflow this node looks after. A wrong answer only delays or repeats a wake.</summary>
internal interface IInstancePlacement
{
    /// <summary>Changes when keys may have moved. Null while this node must not wake stored instances.</summary>
    long? Version { get; }

    bool Owns(string key);
}

/// <inheritdoc/>
internal sealed class InstancePlacement(
    string service, string nodeName, StoreConnection connection, bool holdsReminders, Func<MeshView> getView) : IInstancePlacement
{
    public long? Version =>
        connection.IsOpen && !holdsReminders && connection.Sharing.RunsMail(service) ? Offered?.RingVersion : null;

    private ServiceView? Offered => getView().Services.GetValueOrDefault(service);

    public bool Owns(string key) =>
        Offered is { Members.IsEmpty: false } offered && offered.Members[offered.Ring.OwnerAt(Ring.PositionOf(key))].Name == nodeName;
}
