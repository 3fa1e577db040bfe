namespace Mesh;

/// <summary>
/// Identifies the routing actor in the Akka.Hosting registry. To get the actor, inject <c>IRequiredActor&lt;MeshRouter&gt;</c>.
/// </summary>
public sealed class MeshRouter
{
    private MeshRouter()
    {
    }
}
