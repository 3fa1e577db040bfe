namespace Mesh.Configuration;

/// <summary>
/// Specifies whether the replica that gets a <c>[ReadOnly]</c> call answers it from the key's row in the database, instead of sending it to
/// the key's owner. The call sees current state in both cases.
/// </summary>
public enum RowReads
{
    /// <summary>The key's owner runs every read.</summary>
    Off,

    /// <summary>Any replica answers reads if the service's constructor takes only Mesh's own types, loggers, options and a clock.</summary>
    Auto,

    /// <summary>Any replica answers reads. The method sees the singletons of that replica, and not those of the key's owner.</summary>
    On,
}
