namespace Mesh.Configuration;

/// <summary>
/// Specifies when a <c>[ReadOnly]</c> method in replica mode can run on the state in memory, without confirming it with the database. Such a
/// read can miss changes that another node has made within <see cref="ServiceDefinition.MaxStaleness"/>.
/// </summary>
public enum StaleReads
{
    /// <summary>Every read is confirmed. Reads fail while the database is unavailable.</summary>
    Never,

    /// <summary>Reads are confirmed, unless the database is unavailable or does not answer within a second.</summary>
    DuringOutage,

    /// <summary>A read is confirmed only if the last confirmation of its key is older than the maximum staleness.</summary>
    Always,
}
