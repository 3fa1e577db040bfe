using Mesh.Benchmarks.Contenders;

namespace Mesh.Benchmarks.Failover;

/// <summary>Names failures so that they can be counted.</summary>
internal static class FailureKind
{
    /// <summary>The type of the exception, or the outcome if the contender has outcomes.</summary>
    internal static string Of(Exception failure) =>
        failure is NotRepliedException ? failure.Message : failure.GetType().Name;
}
