using Mesh.Gateway.Dashboard.Access;

namespace Mesh.Gateway.Dashboard.Workflows;

/// <summary>The address of a page of workflow instances. Absent parts are null.</summary>
internal sealed record InstanceListAddress(string? Service)
{
    /// <summary>In place of a phase, it selects the running instances with a step that is being retried.</summary>
    public const string Retrying = "retrying";

    public string? Phase { get; init; }

    public string? Prefix { get; init; }

    /// <summary>The continuation token of the previous page.</summary>
    public string? After { get; init; }

    public string Url => OperatorPaths.CreateUrl(
        OperatorPaths.WorkflowList, ("service", Service), ("phase", Phase), ("prefix", Prefix), ("after", After));

    /// <summary>The corresponding <c>pbm</c> command, for the audit log.</summary>
    public string Command => $"workflows list {Service}".TrimEnd()
        + (Phase switch { null => "", Retrying => " --retrying", _ => $" --phase {Phase}" })
        + (Prefix is null ? "" : $" --prefix {Prefix}")
        + (After is null ? "" : $" --after {After}");

    public static InstanceListAddress Parse(IQueryCollection query)
    {
        return new(Find("service")) { Phase = Find("phase"), Prefix = Find("prefix"), After = Find("after") };

        // A form also sends its empty fields.
        string? Find(string name) => query[name] is [{ Length: > 0 } value, ..] ? value : null;
    }
}
