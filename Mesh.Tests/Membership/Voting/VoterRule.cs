namespace Mesh.Tests.Membership;

/// <summary>The rules that keep changes of the voters safe. A test switches one off to see that it is needed.</summary>
internal enum VoterRule
{
    /// <summary>None is off.</summary>
    None,

    /// <summary>A voter stores what it promises, accepts and takes over.</summary>
    Stored,

    /// <summary>A proposal that others may have accepted goes first.</summary>
    AcceptedFirst,

    /// <summary>A voter grants leases only to nodes with its own list.</summary>
    SameList,

    /// <summary>A voter accepts the next list only when leases by the last one have ended.</summary>
    Settled,

    /// <summary>Whoever takes over a list takes over the fences that came with it.</summary>
    InheritedFences,
}
