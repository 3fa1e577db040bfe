using System.Text.Json;
using System.Text.Json.Serialization;

namespace Mesh.Workflows;

/// <summary>A workflow instance in the result of a query, such as <c>mesh.Query&lt;IOrder, WorkflowInfo&gt;()</c>.</summary>
public sealed record WorkflowInfo
{
    /// <summary>The phase.</summary>
    [Indexed]
    [JsonPropertyName("phase")]
    public WorkflowPhase Phase { get; init; }

    /// <summary>When the instance was started.</summary>
    [Indexed]
    [JsonPropertyName("startedAt")]
    public DateTimeOffset StartedAt { get; init; }

    /// <summary>When the instance ended; null if it has not ended.</summary>
    [JsonPropertyName("endedAt")]
    public DateTimeOffset? EndedAt { get; init; }

    /// <summary>
    /// Why the instance is blocked, or why it has ended without a result. For a running instance, the last error of a step that is being
    /// retried. Otherwise null.
    /// </summary>
    [JsonPropertyName("reason")]
    public string? Reason { get; init; }

    /// <summary>The instance's <see cref="IWorkflowView{TView}">view</see>; null if it has none.</summary>
    [JsonPropertyName("view")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public JsonElement? View { get; init; }
}
