namespace Mesh.Routing;

/// <summary>
/// The state of the members that a choice depends on, with a bit for each member by its index. Read once, so that the state can't
/// change during the choice, and the choice can be repeated later.
/// </summary>
internal struct CandidateSnapshot
{
    /// <summary>The most members whose state it can hold.</summary>
    public const int MaxMembers = 64;

    /// <summary>Members to avoid in any case: draining, or suspect beyond doubt.</summary>
    public ulong Barred;

    /// <summary>Members to avoid unless routes fail open: suspect after a short silence, or ejected.</summary>
    public ulong Doubted;

    /// <summary>Members without room for one more request; always 0 where no policy bounds the load.</summary>
    public ulong Full;

    /// <summary>The member that is preferred over any other; -1 for none. Set only when a recorded choice is repeated.</summary>
    public int Preferred;

    public static bool Has(ulong bits, int member) => member < MaxMembers && (bits >> member & 1) != 0;

    public static ulong Bit(bool isSet, int member) => isSet ? 1UL << member : 0;
}
