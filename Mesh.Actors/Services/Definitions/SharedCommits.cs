namespace Mesh.Configuration;

/// <summary>
/// Specifies whether the calls that wait for a stored key share one commit. The calls still run one at a time, and no caller gets an answer
/// before that commit. However, a method can see changes of earlier calls that are not committed yet.
/// </summary>
public enum SharedCommits
{
    /// <summary>Calls share commits if the service's constructor shows that its methods can act only through Mesh.</summary>
    Auto,

    /// <summary>Calls share commits. A side effect outside Mesh can be based on a change that is lost afterwards.</summary>
    On,

    /// <summary>Each call has its own commit, and its method sees only committed state.</summary>
    Off,
}
