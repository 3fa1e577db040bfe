using Mesh.Configuration;
using Mesh.Storage;
using Mesh.Workflows;

namespace Mesh.Keys;

/// <summary>Decides which services can answer reads from a row. Each reason is a clause for an operator. Pure.</summary>
internal static class RowReadRules
{
    /// <summary>How long a service's reads go to their owners after a <see cref="FindLastingObstacle"/>, so that few reads pay for both paths.</summary>
    public static readonly TimeSpan Pause = TimeSpan.FromSeconds(10);

    /// <summary>Returns why only the owner can answer the reads of a stored service; null if a row can answer them.</summary>
    public static string? FindExclusion(ServiceDefinition definition, TypedService service) => service.Class switch
    {
        _ when definition.StaleReads != StaleReads.Never => "stale-reads needs the state in the owner's memory",
        var type when type.IsTrusted || WorkflowArguments.IsWorkflow(type.Contract.Type) => "the service is a workflow or is built in",
        { IsLive: true } => "the service has live objects, timers or hooks",
        { HasCollections: true } => "the service has collections",
        var type when type.Has(ServiceNeeds.CommitParticipants) => "the service uses the application's tables",
        _ when definition.RowReads == RowReads.Auto && !service.ActsOnlyThroughMesh =>
            "the service has dependencies that may differ between nodes. If its reads may run on any replica, set row-reads = on",
        _ => null,
    };

    /// <summary>Returns why further rows of a service will probably fail to answer reads too; null if they will not.</summary>
    public static string? FindLastingObstacle(RowReadOutcome outcome) => outcome switch
    {
        RowReadOutcome.TooLarge => "a recent row of the service was larger than 4 KiB",
        RowReadOutcome.SynchronousStandby => "the database has a synchronous standby",
        _ => null,
    };
}
