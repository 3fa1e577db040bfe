using System.Collections.Immutable;
using Mesh.Gateway.Dashboard.Views;
using Mesh.Primitives;

namespace Mesh.Gateway.Dashboard.Background;

/// <summary>A kind of row on the page "Background work". The pages take all differences between the kinds from here.</summary>
/// <param name="Value">The kind in the API.</param>
/// <param name="Title">The heading of the rows.</param>
/// <param name="CreateTarget">Returns the target of a pause for a name.</param>
/// <param name="PauseEffect">What a pause holds, and what continues.</param>
internal sealed record WorkKind(BackgroundSummaryKind Value, string Title, Func<string, PauseTarget> CreateTarget, string PauseEffect)
{
    public static ImmutableArray<WorkKind> All { get; } =
    [
        new(BackgroundSummaryKind.Service, "Services", PauseTarget.Service, "Jobs, messages, events and reminders wait. Calls and queries continue."),
        new(BackgroundSummaryKind.Workflow, "Workflows", PauseTarget.Workflow, "Steps wait. Starts, signals, sleeps and timeouts continue."),
        new(BackgroundSummaryKind.Limit, "Limits", PauseTarget.Limit, "The steps that use the limit wait, in all workflows. Timeouts continue.")
        {
            States = [BackgroundState.Queued, BackgroundState.Running],
            IsInTotals = false,
        },
    ];

    /// <summary>The states that work of this kind can have.</summary>
    public ImmutableArray<BackgroundState> States { get; private init; } = WorkLook.States;

    /// <summary>False if other rows count the same work.</summary>
    public bool IsInTotals { get; private init; } = true;

    /// <summary>The name in addresses and sentences, such as <c>workflow</c>.</summary>
    public string Name => EnumNames.Of(Value);

    public bool IsLimit => Value == BackgroundSummaryKind.Limit;

    public static WorkKind? Find(string? name) => All.FirstOrDefault(kind => kind.Name == name);
}
