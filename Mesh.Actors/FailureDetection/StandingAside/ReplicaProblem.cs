namespace Mesh.FailureDetection;

/// <summary>The reasons why a replica cannot serve new calls. The values are a wire format.</summary>
[Flags]
internal enum ReplicaProblem : byte
{
    None = 0,
    ThreadPoolStarved = 1,

    /// <summary>The check of the database fails, or gets no answer.</summary>
    StoreLost = 2,

    /// <summary>A peer does not reach the replica's data port.</summary>
    PortUnreachable = 4,

    /// <summary>The replica is shutting down, and has begun to stop its keys.</summary>
    Draining = 8,

    /// <summary>The database answers the replica's checks, but slowly.</summary>
    StoreSlow = 16,
}

/// <summary>Describes a <see cref="ReplicaProblem"/> to an operator.</summary>
internal static class ReplicaProblemText
{
    /// <summary>Returns a clause that completes "The replica stands aside, because".</summary>
    public static string Describe(this ReplicaProblem problem) => problem switch
    {
        ReplicaProblem.ThreadPoolStarved => "its thread pool is starved",
        ReplicaProblem.StoreLost => "it cannot reach the database",
        ReplicaProblem.StoreSlow => "its connection to the database is slow",
        ReplicaProblem.PortUnreachable => "another replica cannot reach its data port",
        ReplicaProblem.Draining => "it is shutting down",
        _ => "it cannot serve calls",
    };
}
