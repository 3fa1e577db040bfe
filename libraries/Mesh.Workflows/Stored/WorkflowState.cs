using System.Text.Json.Serialization;
using Mesh.Keys;
using Mesh.TypedServices;

namespace Mesh.Workflows;

/// <summary>The state of a workflow's key. Its first members repeat those of the instance that <see cref="WorkflowInfo"/> shows.</summary>
[HiddenFromQueries("instance")]
internal abstract record InstanceState
{
    [Indexed]
    [JsonPropertyName("phase")]
    public WorkflowPhase Phase { get; init; }

    [Indexed]
    [JsonPropertyName("startedAt")]
    public DateTimeOffset StartedAt { get; init; }

    [JsonPropertyName("endedAt")]
    public DateTimeOffset? EndedAt { get; init; }

    [JsonPropertyName("reason")]
    public string? Reason { get; init; }

    [JsonPropertyName("instance")]
    [JsonConverter(typeof(InstanceConverter))]
    public Instance Instance { get; init; } = Instance.None;

    /// <summary>The instance's place in a queue. See <see cref="WaitPlace"/>.</summary>
    [Indexed]
    [SystemIndex]
    [JsonPropertyName(WaitPlace.Index)]
    [JsonIgnore]
    public string? Wait => WaitPlace.Find(Instance);

    /// <summary>Returns the instance with what is stored beside it.</summary>
    public virtual Instance Load() => Instance;

    public virtual InstanceState Store(Instance instance) => this with
    {
        Phase = instance.Phase,
        StartedAt = instance.StartedAt,
        EndedAt = instance.EndedAt,
        Reason = (instance.Error ?? instance.Open.Find(static open => open.LastError is not null)?.LastError)?.Message,
        Instance = instance,
    };
}

/// <summary>The state of a workflow without a view.</summary>
internal sealed record WorkflowState : InstanceState;

/// <summary>The state of a workflow with a view.</summary>
internal sealed record WorkflowState<TView> : InstanceState, IStateWithView<TView>
{
    [JsonPropertyName(QueryView.Member)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public RawJson? View { get; init; }

    [Indexed]
    [JsonPropertyName(QueryView.PresenceMember)]
    [JsonIgnore]
    public bool HasView => View is not null;

    public string? GetViewJson() => View?.Text;

    public override Instance Load() => Instance.View == View ? Instance : Instance with { View = View };

    public override InstanceState Store(Instance instance) => (WorkflowState<TView>)base.Store(instance) with { View = instance.View };
}
