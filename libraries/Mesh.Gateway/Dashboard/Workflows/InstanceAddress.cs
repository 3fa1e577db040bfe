using Mesh.Gateway.Dashboard.Access;

namespace Mesh.Gateway.Dashboard.Workflows;

/// <summary>The address of the page of one workflow instance.</summary>
internal sealed record InstanceAddress(string Service, string Key)
{
    /// <summary>The number of the last event of the previous page, as the user has sent it; null for the first page.</summary>
    public string? After { get; init; }

    public string Url => OperatorPaths.CreateUrl(OperatorPaths.WorkflowInstance, ("service", Service), ("key", Key), ("after", After));

    /// <summary>The corresponding <c>pbm</c> command, for the audit log.</summary>
    public string Command => $"workflows show {Service} {Key}" + (After is null ? "" : $" --after {After}");

    /// <summary>Why the address names no instance; null if it does.</summary>
    public PageError? Error => Service.Length == 0 || Key.Length == 0
        ? new(StatusCodes.Status400BadRequest, "invalid-query", "The request must contain a workflow and a key.")
        : null;

    public static InstanceAddress Parse(IQueryCollection query) =>
        new(query["service"].FirstOrDefault() ?? "", query["key"].FirstOrDefault() ?? "") { After = query["after"].FirstOrDefault() };
}
