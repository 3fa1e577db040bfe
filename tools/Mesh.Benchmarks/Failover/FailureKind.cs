using Mesh.Benchmarks.Contenders;

namespace Mesh.Benchmarks.Failover;

/// <summary>Names failures so that they can be counted.</summary>
internal static class FailureKind
{
    /// <summary>The type of the exception, or the outcome if the contender has outcomes.</summary>
    internal static string Of(Exception failure) => failure switch
    {
        NotRepliedException => failure.Message,
        MeshException typed => $"{typed.Outcome}/{typed.Reason}",
        _ => failure.GetType().Name,
    };
}
