namespace Mesh.Samples.AccessLog;

/// <summary>Compares the cluster's totals with the totals of the file.</summary>
internal static class Verification
{
    /// <summary>Returns an error message if a client's totals are wrong, or otherwise null.</summary>
    /// <remarks>
    /// The cluster keeps totals between replays, so this method compares the totals before and after the replay. If the cluster already
    /// knew the client, the first line may have continued an existing session. The totals do not show when the client was last seen, so one
    /// session fewer is also accepted.
    /// </remarks>
    public static string? FaultOf(ClientLog log, Totals before, Totals after)
    {
        var counted = new Totals(
            after.Requests - before.Requests, after.Bytes - before.Bytes, after.Sessions - before.Sessions);
        var continued = log.Truth with { Sessions = log.Truth.Sessions - 1 };
        var isRight = counted == log.Truth
            || (before.Requests > 0 && log.Truth.Requests > 0 && counted == continued);
        return isRight ? null : $"{log.Client}: the cluster counted {counted}, but the file contains {log.Truth}.";
    }
}
